package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.TableElement.LikeOption;
import dev.mainstay.sql.ast.TableElement.TableLikeClause;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Comment;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Index.Part;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.catalog.NotNull;
import dev.mainstay.sql.catalog.NotNullConstraint;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.IndexStorage;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.kind.IdentityKind;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.system.IndexColumns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// `LIKE other [INCLUDING …]` in CREATE TABLE.
final class LikeClause {

    private final DdlStatement ddl;
    private final GeneratedNames naming;
    private final TableLikeClause clause;
    private final Relation source;

    /// The new table's columns by the numbers of the source's.
    private final Map<Integer, Integer> columns = new HashMap<>();

    /// The new table's indexes and constraints by the oids of the source's.
    private final Map<Integer, Integer> copies = new LinkedHashMap<>();

    LikeClause(DdlStatement ddl, GeneratedNames naming, TableLikeClause clause) {
        this.ddl = ddl;
        this.naming = naming;
        this.clause = clause;
        var found = ddl.get(clause.relation());
        this.source = Shape18.seen(found.relation(), ddl.view());
        if (found.kind() == RelationKind.SEQUENCE) {
            throw SqlErrors.wrongObjectType(
                            "relation \"" + found.name() + "\" is invalid in LIKE clause")
                    .at(clause.relation().location() + 1);
        }
        ddl.permissions().checkRead(source);
        if (CatalogKeys.isUserDefined(source.oid())) {
            ddl.locks.lockShared(source);
        }
    }

    private boolean has(LikeOption option) {
        return clause.options().contains(option);
    }

    void addColumns(RelationDraft table, ColumnDdl columnDdl) {
        for (var column : source.columns()) {
            if (column.isDropped()) {
                continue;
            }
            var inherited = new InheritedColumns(ddl, table);
            int number = inherited.numberFor(column.name());
            columns.put(column.number(), number);
            inherited.putLocal(copy(table, column, number, columnDdl));
        }
        for (var constraint : NotNullConstraint.of(source)) {
            var details =
                    NotNull.PLAIN
                            .withName(constraint.name())
                            .withIsNoInherit(constraint.details().isNoInherit())
                            .withComment(
                                    has(LikeOption.COMMENTS) ? constraint.details().comment() : "");
            table.change(
                    Objects.requireNonNull(table.column(constraint.column().name())),
                    column -> column.withNotNull(details));
        }
    }

    private Column copy(RelationDraft table, Column column, int number, ColumnDdl columnDdl) {
        var copy =
                Column.of(number, column.name(), column.type())
                        .withTypmod(column.typmod())
                        .withIsNotNull(column.rejectsNull())
                        .withCollation(column.collation())
                        .withDimensions(column.dimensions());
        var settings = new HashMap<>(column.settings());
        settings.keySet()
                .removeIf(name ->
                        switch (name) {
                            case "storage" -> !has(LikeOption.STORAGE);
                            case "compression" -> !has(LikeOption.COMPRESSION);
                            default -> true;
                        });
        copy = copy.withSettings(Map.copyOf(settings));
        var shared =
                has(LikeOption.IDENTITY)
                        ? InheritanceTree.identityColumn(ddl.view(), source, column)
                        : null;
        boolean binds = shared != null && (shared.bindsPartitions() || ddl.bindsPartitions());
        // In PostgreSQL 15 a partition has no identity that could be copied.
        if (shared != null && (binds || column.identity() != IdentityKind.NONE)) {
            copy = copy.withIdentity(shared.identity()).withBindsPartitions(binds);
            columnDdl.sequences.add(identity(table, column, number));
        }
        boolean hasDefault =
                column.defaultText() != null
                        && has(column.isGenerated() ? LikeOption.GENERATED : LikeOption.DEFAULTS);
        if (hasDefault) {
            copy =
                    copy.withDefaultText(column.defaultText())
                            .withIsGenerated(column.isGenerated())
                            .withIsVirtual(column.isVirtual());
        }
        return copy;
    }

    private Relation identity(RelationDraft table, Column column, int number) {
        var sequences = new SequenceDdl(ddl);
        var known =
                ddl.view()
                        .relation(
                                InheritanceTree.identitySequence(
                                        ddl.view(), source, column.name()));
        var made =
                sequences.create(
                        table,
                        column.name(),
                        number,
                        new SequenceOptions(ddl, List.<DefElem>of(), true),
                        column.type(),
                        naming);
        if (known == null || known.sequence() == null) {
            return made;
        }
        return SequenceDdl.withOwner(
                withSequence(made, known.sequence()), known.sequence(), table.oid, number);
    }

    private static Relation withSequence(Relation relation, Relation.Sequence sequence) {
        var draft = new RelationDraft(relation);
        draft.sequence = sequence;
        return draft.build();
    }

    /// Copies the dependencies of defaults, the checks and the indexes.
    void addRest(RelationDraft table) {
        for (var reference : source.references()) {
            var column = columns.get(reference.dependent());
            if (column != null && table.columns.get(column - 1).defaultText() != null) {
                table.references.add(moved(table, reference, column));
            }
        }
        if (has(LikeOption.CONSTRAINTS)) {
            for (var constraint : source.constraints()) {
                if (constraint.kind() == ConstraintKind.CHECK) {
                    check(table, constraint);
                }
            }
        }
        if (has(LikeOption.INDEXES)) {
            source.indexes().forEach(index -> index(table, index));
        }
    }

    private Relation.Reference moved(
            RelationDraft table, Relation.Reference reference, int dependent) {
        boolean isOwn =
                reference.catalog() == BuiltInObjects.CLASS_RELATION
                        && reference.object() == source.oid();
        return new Relation.Reference(
                dependent,
                reference.catalog(),
                isOwn ? table.oid : reference.object(),
                isOwn ? columns.getOrDefault(reference.column(), 0) : reference.column());
    }

    private void check(RelationDraft table, Constraint check) {
        if (new InheritedColumns(ddl, table)
                        .mergeLocalCheck(
                                check.name(),
                                String.valueOf(check.expression()),
                                check.isNoInherit(),
                                check.isEnforced())
                != null) {
            return;
        }
        if (table.constraints.stream().anyMatch(other -> other.name().equals(check.name()))) {
            throw SqlErrors.duplicateObject(
                    "check constraint \"" + check.name() + "\" already exists");
        }
        var text = String.valueOf(check.expression());
        var stored =
                new StoredSqlWriter(ddl).reanalyze(text, table.build(), DdlExpressionKind.CHECK);
        int oid = ddl.newOid();
        copies.put(check.oid(), oid);
        var copy =
                Constraint.of(oid, check.name(), ConstraintKind.CHECK)
                        .withColumns(stored.columns())
                        .withExpression(text)
                        .withIsNoInherit(check.isNoInherit())
                        .enforced(check.isEnforced());
        table.constraints.add(copy);
        table.refer(oid, stored.references(oid, table.oid));
    }

    private void index(RelationDraft table, Index index) {
        var parts = new ArrayList<Part>();
        for (var part : index.parts()) {
            int column =
                    part.column() == 0 ? 0 : Objects.requireNonNull(columns.get(part.column()));
            parts.add(
                    part.withColumn(column)
                            .withKeyVersion(KeyVersions.NEWEST)
                            .withCollator(part.collator().current()));
        }
        var constraint = source.constraintOf(index);
        int oid = ddl.newOid();
        var names = GeneratedNames.columns(IndexColumns.names(source, index));
        var label = index.constraintLabel(constraint != null);
        var name =
                naming.relation(
                        table.name,
                        index.isPrimary() ? null : names,
                        label,
                        table.namespace,
                        constraint != null);
        var copy =
                index.withName(name)
                        .withParts(parts)
                        .withIncluded(index.included().stream().map(columns::get).toList());
        table.add(
                IndexStorage.withNew(copy, oid, ddl)
                        .withOid(oid)
                        .withIsReady(true)
                        .withIsValid(true));
        copies.put(index.oid(), oid);
        for (var reference : source.references()) {
            if (reference.dependent() == index.oid()) {
                table.references.add(moved(table, reference, oid));
            }
        }
        if (constraint != null) {
            var key =
                    Constraint.of(ddl.newOid(), name, constraint.kind())
                            .withColumns(parts.stream().map(Part::column).toList())
                            .withIndex(oid)
                            .withIsDeferrable(constraint.isDeferrable())
                            .withIsDeferred(constraint.isDeferred());
            table.constraints.add(key);
        }
    }

    void addStatistics(RelationDraft table) {
        if (has(LikeOption.STATISTICS)) {
            for (var object : ExtendedStatistics.of(ddl.view(), source.oid())) {
                int oid =
                        new StatisticsDdl(ddl)
                                .copy(
                                        object,
                                        table.build(),
                                        number -> Objects.requireNonNull(columns.get(number)));
                if (has(LikeOption.COMMENTS)) {
                    copy(ExtendedStatistics.CLASS, object.oid(), 0, oid, 0);
                }
            }
        }
    }

    void addComments(RelationDraft table) {
        if (!has(LikeOption.COMMENTS)) {
            return;
        }
        columns.forEach((from, to) ->
                copy(BuiltInObjects.CLASS_RELATION, source.oid(), from, table.oid, to));
        copies.forEach((from, to) -> {
            copy(BuiltInObjects.CLASS_RELATION, from, 0, to, 0);
            copy(BuiltInObjects.CLASS_CONSTRAINT, from, 0, to, 0);
        });
    }

    private void copy(int catalog, int from, int fromColumn, int to, int toColumn) {
        var text = ddl.view().comment(catalog, from, fromColumn);
        if (text != null) {
            ddl.put(new Comment(catalog, to, toColumn, text));
        }
    }
}
