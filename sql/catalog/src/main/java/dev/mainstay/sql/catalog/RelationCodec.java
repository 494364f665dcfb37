package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.Constraint.ForeignKey;
import dev.mainstay.sql.catalog.Index.Part;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.catalog.Relation.Sequence;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.kind.ForeignKeyAction;
import dev.mainstay.sql.kind.ForeignKeyMatch;
import dev.mainstay.sql.kind.IdentityKind;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.ReplicaIdentityKind;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.kind.TriggerFiring;
import dev.mainstay.sql.type.Collator;
import java.util.Objects;
import java.util.stream.Collectors;

/// Encodes and decodes a [Relation]. Part of the disk format: the order of the fields never
/// changes.
final class RelationCodec {

    private RelationCodec() {}

    static void write(CatalogFieldWriter to, Relation relation) {
        var identity = relation.replicaIdentity();
        to.number(relation.oid())
                .number(relation.namespace())
                .text(relation.name())
                .letter(relation.kind().letter())
                .number(relation.owner())
                .list(relation.columns(), RelationCodec::column)
                .list(relation.indexes(), RelationCodec::index)
                .list(relation.constraints(), RelationCodec::constraint)
                .number(relation.storage())
                .optional(relation.definition())
                .optional(relation.sequence(), RelationCodec::sequence)
                .number(relation.rowType())
                .number(relation.rowArrayType())
                .number(relation.session())
                .flag(relation.isUnlogged())
                .flag(relation.isPopulated())
                .orderedTexts(relation.options())
                .number(relation.version())
                .list(relation.references(), RelationCodec::reference)
                .list(relation.triggers(), RelationCodec::trigger)
                .section()
                .optional(
                        identity.equals(ReplicaIdentity.DEFAULT) ? null : identity,
                        RelationCodec::identity)
                .section()
                .optional(
                        relation.rowSecurity().equals(RowSecurity.NONE)
                                ? null
                                : relation.rowSecurity(),
                        RowSecurity::write)
                .section()
                .optional(
                        relation.inheritance().equals(Inheritance.NONE)
                                ? null
                                : relation.inheritance(),
                        InheritanceCodec::write)
                .section()
                .optional(
                        relation.flags().equals(TableFlags.NONE) ? null : relation.flags(),
                        TableFlags::write);
    }

    static Relation read(CatalogFieldReader from) {
        return new Relation(
                from.number(),
                from.number(),
                from.name(),
                RelationKind.of(from.letter()),
                from.number(),
                from.list(RelationCodec::column),
                from.list(RelationCodec::index),
                from.list(RelationCodec::constraint),
                from.number(),
                from.optional(),
                from.optional(RelationCodec::sequence),
                from.number(),
                from.number(),
                from.int64(),
                from.flag(),
                from.flag(),
                from.texts(),
                from.int64(),
                from.list(RelationCodec::reference),
                from.list(RelationCodec::trigger),
                Objects.requireNonNullElse(
                        from.optional(RelationCodec::identity), ReplicaIdentity.DEFAULT),
                Objects.requireNonNullElse(from.optional(RowSecurity::read), RowSecurity.NONE),
                Objects.requireNonNullElse(from.optional(InheritanceCodec::read), Inheritance.NONE),
                Objects.requireNonNullElse(from.optional(TableFlags::read), TableFlags.NONE));
    }

    private static void identity(CatalogFieldWriter to, ReplicaIdentity identity) {
        to.letter(identity.kind().letter()).number(identity.index());
    }

    private static ReplicaIdentity identity(CatalogFieldReader from) {
        return new ReplicaIdentity(ReplicaIdentityKind.of(from.letter()), from.number());
    }

    private static void trigger(CatalogFieldWriter to, Trigger trigger) {
        to.number(trigger.oid())
                .text(trigger.name())
                .number(trigger.function())
                .flag(trigger.isBefore())
                .flag(trigger.isForEachRow())
                .text(
                        trigger.events().stream()
                                .map(event -> String.valueOf(event.letter()))
                                .collect(Collectors.joining()))
                .numbers(trigger.columns())
                .optional(trigger.condition())
                .list(trigger.arguments(), CatalogFieldWriter::text)
                .letter(trigger.enabled().letter())
                .flag(trigger.isConstraint())
                .flag(trigger.isDeferrable())
                .flag(trigger.isDeferred())
                .optional(trigger.oldTable())
                .optional(trigger.newTable())
                .flag(trigger.isInstead())
                .section()
                .flag(trigger.runsAsWriter());
    }

    private static Trigger trigger(CatalogFieldReader from) {
        return new Trigger(
                from.number(),
                from.text(),
                from.number(),
                from.flag(),
                from.flag(),
                from.text().chars().mapToObj(letter -> TriggerEvent.of((char) letter)).toList(),
                from.numbers(),
                from.optional(),
                from.list(CatalogFieldReader::text),
                TriggerFiring.of(from.letter()),
                from.flag(),
                from.flag(),
                from.flag(),
                from.optional(),
                from.optional(),
                from.flag(),
                from.flag());
    }

    static void reference(CatalogFieldWriter to, Reference reference) {
        to.number(reference.dependent())
                .number(reference.catalog())
                .number(reference.object())
                .number(reference.column());
    }

    static Reference reference(CatalogFieldReader from) {
        return new Reference(from.number(), from.number(), from.number(), from.number());
    }

    private static void column(CatalogFieldWriter to, Column column) {
        to.number(column.number())
                .text(column.name())
                .number(column.type())
                .number(column.typmod())
                .flag(column.isNotNull())
                .optional(column.defaultText())
                .letter(column.identity().letter())
                .flag(column.isGenerated())
                .flag(column.isDropped())
                .optional(column.missing())
                .number(column.collation())
                .number(column.dimensions())
                .texts(column.settings())
                .section()
                .flag(column.isVirtual());
        NotNull.write(to, column.notNull());
        to.section().flag(column.bindsPartitions());
    }

    private static Column column(CatalogFieldReader from) {
        var column =
                new Column(
                        from.number(),
                        from.name(),
                        from.number(),
                        from.number(),
                        from.flag(),
                        from.optional(),
                        IdentityKind.of(from.letter()),
                        from.flag(),
                        from.flag(),
                        from.optional(),
                        from.number(),
                        from.number(),
                        from.texts(),
                        from.flag(),
                        NotNull.read(from),
                        from.flag());
        // Equal settings may be in another order, which users see.
        return column.settings().isEmpty() ? SharedParts.of(column) : column;
    }

    private static void index(CatalogFieldWriter to, Index index) {
        to.number(index.oid())
                .text(index.name())
                .number(index.storage())
                .list(index.parts(), RelationCodec::part)
                .numbers(index.included())
                .flag(index.isUnique())
                .flag(index.isPrimary())
                .flag(index.areNullsDistinct())
                .optional(index.predicate())
                .flag(index.isReady())
                .flag(index.isValid())
                .text(index.method())
                .orderedTexts(index.options())
                .flag(index.isDeferrable())
                .section()
                .list(index.classOptions(), CatalogFieldWriter::texts)
                .numbers(index.exclusionOperators())
                .section()
                .flag(index.hasRecords())
                .section()
                .number(index.storedFrom())
                .section()
                .flag(index.isTemporal())
                .section()
                .flag(index.awaitsReindex());
    }

    private static Index index(CatalogFieldReader from) {
        return new Index(
                from.number(),
                from.name(),
                from.number(),
                SharedParts.of(from.list(RelationCodec::part)),
                from.numbers(),
                from.flag(),
                from.flag(),
                from.flag(),
                from.optional(),
                from.flag(),
                from.flag(),
                from.name(),
                from.texts(),
                from.flag(),
                from.list(CatalogFieldReader::texts),
                from.numbers(),
                from.flag(),
                from.number(),
                from.flag(),
                from.flag());
    }

    static void part(CatalogFieldWriter to, Part part) {
        to.number(part.column())
                .optional(part.expression())
                .number(part.type())
                .flag(part.isDescending())
                .flag(part.areNullsFirst())
                .number(part.operatorClass())
                .number(part.collation())
                .section()
                .number(part.keyVersion())
                .section()
                .optional(
                        part.collator().equals(Collator.C) ? null : part.collator(),
                        CollationCodec::writeCollator);
    }

    static Part part(CatalogFieldReader from) {
        return new Part(
                from.number(),
                from.optional(),
                from.number(),
                from.flag(),
                from.flag(),
                from.number(),
                from.number(),
                from.number(),
                Objects.requireNonNullElse(
                        from.optional(CollationCodec::readCollator), Collator.C));
    }

    private static void constraint(CatalogFieldWriter to, Constraint constraint) {
        to.number(constraint.oid())
                .text(constraint.name())
                .letter(constraint.kind().letter())
                .numbers(constraint.columns())
                .number(constraint.index())
                .optional(constraint.expression())
                .optional(constraint.foreign(), RelationCodec::foreign)
                .flag(constraint.isDeferrable())
                .flag(constraint.isDeferred())
                .flag(constraint.isValidated())
                .flag(constraint.isNoInherit())
                .section()
                .flag(!constraint.isEnforced());
    }

    private static Constraint constraint(CatalogFieldReader from) {
        return new Constraint(
                from.number(),
                from.name(),
                ConstraintKind.of(from.letter()),
                from.numbers(),
                from.number(),
                from.optional(),
                from.optional(RelationCodec::foreign),
                from.flag(),
                from.flag(),
                from.flag(),
                from.flag(),
                !from.flag());
    }

    private static void foreign(CatalogFieldWriter to, ForeignKey foreign) {
        to.number(foreign.table())
                .numbers(foreign.columns())
                .letter(foreign.onUpdate().letter())
                .letter(foreign.onDelete().letter())
                .letter(foreign.match().letter())
                .numbers(foreign.setColumns())
                .section()
                .flag(foreign.hasPeriod());
    }

    private static ForeignKey foreign(CatalogFieldReader from) {
        return new ForeignKey(
                from.number(),
                from.numbers(),
                ForeignKeyAction.of(from.letter()),
                ForeignKeyAction.of(from.letter()),
                ForeignKeyMatch.of(from.letter()),
                from.numbers(),
                from.flag());
    }

    private static void sequence(CatalogFieldWriter to, Sequence sequence) {
        to.number(sequence.type())
                .number(sequence.start())
                .number(sequence.increment())
                .number(sequence.min())
                .number(sequence.max())
                .number(sequence.cache())
                .flag(sequence.isCycling())
                .number(sequence.ownerTable())
                .number(sequence.ownerColumn())
                .flag(sequence.isIdentity())
                .number(sequence.first());
    }

    private static Sequence sequence(CatalogFieldReader from) {
        return new Sequence(
                from.number(),
                from.int64(),
                from.int64(),
                from.int64(),
                from.int64(),
                from.int64(),
                from.flag(),
                from.number(),
                from.number(),
                from.flag(),
                from.int64());
    }
}
