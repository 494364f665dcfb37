package dev.mainstay.sql.system;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.access.SystemRelationGrants;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.DerivedOids;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.kind.Persistence;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.service.TableSizes;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// `pg_class`, `pg_sequence`, `pg_rewrite` and `pg_attrdef`.
final class RelationTables {

    private static final int HEAP = 2;

    private static final int OID = 1;
    private static final int NAME = 2;
    private static final int NAMESPACE = 3;

    /// The catalogs that have the same rows in all databases.
    private static final Set<String> SHARED =
            Set.of(
                    "pg_auth_members",
                    "pg_authid",
                    "pg_database",
                    "pg_db_role_setting",
                    "pg_parameter_acl",
                    "pg_replication_origin",
                    "pg_shdepend",
                    "pg_shdescription",
                    "pg_shseclabel",
                    "pg_subscription",
                    "pg_tablespace");

    private RelationTables() {}

    static void classes(SystemScan request) {
        var catalog = request.catalog();
        var namespace = request.oid(NAMESPACE);
        if (request.oid(OID) == null && request.pins().get(NAME) instanceof String name) {
            if (namespace != null) {
                classes(request, namespace, name);
            } else {
                catalog.namespaces().forEach(each -> classes(request, each.oid(), name));
            }
        } else if (request.oid(OID) == null && namespace != null) {
            request.withAdded(catalog.relationsIn(namespace))
                    .forEach(relation -> classes(request, relation));
        } else {
            request.relationsWith(OID).forEach(relation -> classes(request, relation));
        }
    }

    private static void classes(SystemScan request, int namespace, String name) {
        var relation = request.catalog().relation(namespace, name);
        var table = relation == null ? request.catalog().tableOfIndex(namespace, name) : relation;
        if (table != null) {
            classes(request, table);
        }
    }

    private static void classes(SystemScan request, Relation relation) {
        if (request.wants(OID, relation.oid()) && request.wants(NAME, relation.name())) {
            relation(request, relation);
        }
        for (var index : relation.indexes()) {
            if (request.wants(OID, index.oid()) && request.wants(NAME, index.name())) {
                index(request, relation, index);
            }
        }
    }

    private static void relation(SystemScan request, Relation relation) {
        var catalog = request.catalog();
        RelationKind kind = relation.kind();
        boolean hasRows = kind == RelationKind.TABLE || kind == RelationKind.MATERIALIZED_VIEW;
        boolean isSystem = CatalogKeys.isBuiltIn(relation.oid());
        var grants = catalog.grants(BuiltInObjects.CLASS_RELATION, relation.oid(), 0);
        var sizes = request.env().engine().sizes();
        var size = hasRows ? sizes.size(relation) : TableSizes.UNKNOWN;
        var cells =
                new SystemRowBuilder(33)
                        .oid(relation.oid())
                        .text(relation.name())
                        .oid(relation.namespace())
                        .oid(relation.rowType())
                        .oid(0)
                        .oid(relation.owner())
                        .oid(hasRows ? HEAP : 0)
                        .oid(relation.storage())
                        .oid(0)
                        .int4(size.pages())
                        .real(size.rows())
                        .int4(0)
                        .oid(0)
                        .flag(!relation.indexes().isEmpty())
                        .flag(isSystem && SHARED.contains(relation.name()))
                        .letter(persistence(relation).letter())
                        .letter(kind.letter())
                        .int2(request.columns(relation).size())
                        .int2(checks(relation))
                        .flag(relation.definition() != null)
                        .flag(
                                !relation.triggers().isEmpty()
                                        || hasForeignKeys(
                                                relation, catalog.referencing(relation.oid())))
                        .flag(!catalog.children(relation.oid()).isEmpty())
                        .flag(relation.rowSecurity().isEnabled())
                        .flag(relation.rowSecurity().isForced())
                        .flag(relation.isPopulated())
                        .letter(
                                (hasRows || relation.isPartitioned()) && !isSystem
                                        ? relation.replicaIdentity().kind().letter()
                                        : 'n')
                        .flag(relation.inheritance().isPartition())
                        .oid(0)
                        .oid(hasRows ? 3 : 0)
                        .oid(hasRows ? 1 : 0);
        if (isSystem) {
            var acl = SystemRelationGrants.current(RolePrivileges.table(relation, 0), catalog);
            cells.value(AclItems.ofRelation(acl, relation, request));
        } else {
            cells.value(
                    grants == null ? null : AclItems.ofRelation(grants.list(), relation, request));
        }
        request.add(
                cells.textArray(options(relation.options()))
                        .text(InheritanceTables.bound(relation)));
    }

    private static void index(SystemScan request, Relation relation, Index index) {
        var sizes = request.env().engine().sizes();
        var size = sizes.size(relation, index);
        request.add(
                new SystemRowBuilder(33)
                        .oid(index.oid())
                        .text(index.name())
                        .oid(relation.namespace())
                        .oid(0)
                        .oid(0)
                        .oid(relation.owner())
                        .oid(IndexMethod.of(index.method()).oid())
                        .oid(index.storage())
                        .oid(0)
                        .int4(size.pages())
                        .real(size.rows())
                        .int4(0)
                        .oid(0)
                        .flag(false)
                        .flag(false)
                        .letter(persistence(relation).letter())
                        .letter(relation.isPartitioned() ? 'I' : 'i')
                        .int2(index.parts().size() + index.included().size())
                        .int2(0)
                        .flag(false)
                        .flag(false)
                        .flag(
                                relation.isPartitioned()
                                        && request
                                                .catalog()
                                                .relationsMentioning(index.oid())
                                                .stream()
                                                .anyMatch(other ->
                                                        other.inheritance()
                                                                .parentParts()
                                                                .containsValue(index.oid())))
                        .flag(false)
                        .flag(false)
                        .flag(true)
                        .letter('n')
                        .flag(relation.inheritance().parentPart(index.oid()) != 0)
                        .oid(0)
                        .oid(0)
                        .oid(0)
                        .nulls(1)
                        .textArray(options(index.options()))
                        .nulls(1));
    }

    private static Persistence persistence(Relation relation) {
        return relation.session() != 0
                ? Persistence.TEMPORARY
                : relation.isUnlogged() ? Persistence.UNLOGGED : Persistence.PERMANENT;
    }

    private static int checks(Relation relation) {
        return (int)
                relation.constraints().stream()
                        .filter(c -> c.kind() == ConstraintKind.CHECK)
                        .count();
    }

    /// Returns whether a foreign key involves the table. PostgreSQL enforces those by triggers on
    /// both tables.
    private static boolean hasForeignKeys(Relation relation, Collection<Relation> referencing) {
        return !referencing.isEmpty()
                || relation.constraints().stream()
                        .anyMatch(c -> c.kind() == ConstraintKind.FOREIGN_KEY);
    }

    /// Formats options as `name=value`. Skips those with the prefix `toast.`, which earlier
    /// releases stored and pg_dump cannot write.
    static List<String> options(Map<String, String> options) {
        return options.entrySet().stream()
                .filter(e -> !e.getKey().startsWith("toast."))
                .map(e -> e.getKey() + "=" + e.getValue())
                .toList();
    }

    static void sequences(SystemScan request) {
        each(
                request,
                1,
                (relation, _) -> {
                    var sequence = relation.sequence();
                    if (sequence != null) {
                        request.add(
                                new SystemRowBuilder(8)
                                        .oid(relation.oid())
                                        .oid(sequence.type())
                                        .int8(sequence.start())
                                        .int8(sequence.increment())
                                        .int8(sequence.max())
                                        .int8(sequence.min())
                                        .int8(sequence.cache())
                                        .flag(sequence.isCycling()));
                    }
                });
    }

    static void rules(SystemScan request) {
        each(
                request,
                3,
                (relation, definition) -> {
                    if (definition != null) {
                        request.add(
                                new SystemRowBuilder(8)
                                        .oid(DerivedOids.rule(relation.oid()))
                                        .text("_RETURN")
                                        .oid(relation.oid())
                                        .letter('1')
                                        .letter('O')
                                        .flag(true)
                                        .text("<>")
                                        .text(RuleAction.of(relation, definition, request)));
                    }
                });
    }

    static void defaults(SystemScan request) {
        each(
                request,
                2,
                (relation, _) -> {
                    for (var column : relation.columns()) {
                        if (AttributeTable.showsDefault(relation, column)) {
                            request.add(
                                    new SystemRowBuilder(4)
                                            .oid(
                                                    DerivedOids.columnDefault(
                                                            relation.oid(), column.number()))
                                            .oid(relation.oid())
                                            .int2(column.number())
                                            .text(column.defaultText()));
                        }
                    }
                });
    }

    /// Visits the relation whose oid the scan pins in column `attribute`, or all relations.
    static void each(
            SystemScan request, int attribute, BiConsumer<Relation, @Nullable String> action) {
        var pinned = request.oid(attribute);
        if (pinned == null) {
            for (var relation : request.relations()) {
                action.accept(relation, relation.definition());
            }
            return;
        }
        var relation = request.catalog().relation(pinned);
        if (relation != null) {
            action.accept(relation, relation.definition());
        }
    }
}
