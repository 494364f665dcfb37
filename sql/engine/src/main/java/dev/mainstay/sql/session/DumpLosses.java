package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.DefaultGrants;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.MaintainGrants;
import dev.mainstay.sql.catalog.NotNullConstraint;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.RoleMembership;
import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.kind.IdentityKind;
import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Lists what a dump loses if the catalogs have the shape of PostgreSQL 15. [DumpGuard] reports it.
/// Nothing that release 0.3 can store may be listed here.
final class DumpLosses {

    private DumpLosses() {}

    /// Returns the objects that a dump of these relations would change or drop, such as `virtual
    /// generated column a of table t`. Any of them fails the dump.
    static List<String> changedObjects(CatalogView catalog, List<Relation> dumped) {
        var changed = new ArrayList<String>();
        dumped.forEach(table -> changed.addAll(changedColumns(catalog, table)));
        for (var table : dumped) {
            // pg_dump writes a key from its columns, and so without WITHOUT OVERLAPS.
            table.indexes().stream()
                    .filter(Index::isTemporal)
                    .forEach(index ->
                            changed.add(
                                    "temporal key %s of table %s"
                                            .formatted(index.name(), table.name())));
        }
        return changed;
    }

    static List<String> changedPublications(CatalogView catalog) {
        return Publication.all(catalog).stream()
                .filter(Publication::hasGenerated)
                .map(one ->
                        "publish_generated_columns of publication "
                                + IdentifierQuoting.quote(one.name()))
                .toList();
    }

    static List<String> changedSubscriptions(CatalogView catalog) {
        var changed = new ArrayList<String>();
        for (var one : Subscription.all(catalog)) {
            var newer = one.newer();
            if (one.database() == catalog.databaseOid()
                    && (newer.isLocalOnly()
                            || newer.isFailover()
                            || newer.runsAsTableOwner()
                            || Boolean.FALSE.equals(newer.requiresPassword()))) {
                changed.add("the options of subscription " + IdentifierQuoting.quote(one.name()));
            }
        }
        return changed;
    }

    /// Returns a warning for each kind of name or privilege that a dump of the database lacks.
    static List<String> ofDatabase(CatalogView catalog) {
        var warnings = new ArrayList<String>();
        if (NotNullConstraint.withDetails(catalog)
                .anyMatch(one -> !one.hasGeneratedName() || !one.details().comment().isEmpty())) {
            warnings.add("this dump lacks the names and comments of NOT NULL constraints");
        }
        if (grants(catalog).anyMatch(MaintainGrants::needsNewerDump)) {
            warnings.add(
                    "only pg_dump 17 or later keeps who has the privilege MAINTAIN in this"
                            + " database");
        }
        if (catalog.relations().stream()
                .filter(Relation::isPartitioned)
                .flatMap(table -> table.columns().stream())
                .anyMatch(column ->
                        column.identity() == IdentityKind.ALWAYS && column.bindsPartitions())) {
            warnings.add(
                    "only pg_dump 17 or later keeps that the partitions in this database obey"
                            + " GENERATED ALWAYS");
        }
        return warnings;
    }

    /// Returns one warning for each membership whose options `pg_auth_members` cannot show.
    ///
    /// @param reader the subject of the warnings
    static List<String> ofRoles(CatalogView catalog, String reader) {
        var warnings = new ArrayList<String>();
        for (var object : catalog.objects(CatalogPrefix.ROLE_MEMBERSHIP)) {
            var membership = (RoleMembership) object;
            var member = catalog.requireRole(membership.member());
            boolean inherits = membership.inherits(catalog);
            if (!membership.canSet() || inherits != member.inherits()) {
                warnings.add(
                        reader
                                + " lacks: GRANT %s TO %s WITH INHERIT %s, SET %s"
                                        .formatted(
                                                IdentifierQuoting.quote(
                                                        catalog.requireRole(membership.role())
                                                                .name()),
                                                IdentifierQuoting.quote(member.name()),
                                                inherits,
                                                membership.canSet()));
            }
            if (!membership.byGrantor().isEmpty()
                    && membership.grants().stream().anyMatch(RoleMembership::isNewer)) {
                warnings.add(
                        reader
                                + " names only one grantor of %s to %s"
                                        .formatted(
                                                IdentifierQuoting.quote(
                                                        catalog.requireRole(membership.role())
                                                                .name()),
                                                IdentifierQuoting.quote(member.name())));
            }
        }
        return warnings;
    }

    private static List<String> changedColumns(CatalogView catalog, Relation table) {
        var changed = new ArrayList<String>();
        for (var column : table.columns()) {
            var place = "column %s of table %s".formatted(column.name(), table.name());
            if (column.isVirtual()) {
                changed.add("virtual generated " + place);
            } else if (column.isGenerated() && overridesExpression(catalog, table, column)) {
                changed.add("the generation expression of inherited " + place);
            }
            if (column.notNull().isNotValid() || column.notNull().isNoInherit()) {
                changed.add(
                        "NOT NULL %s on %s"
                                .formatted(
                                        column.notNull().isNotValid() ? "NOT VALID" : "NO INHERIT",
                                        place));
            }
        }
        return changed;
    }

    /// Returns whether an inheritance child has another expression than a parent. Only a
    /// partition's is dumped.
    private static boolean overridesExpression(CatalogView catalog, Relation table, Column column) {
        return !table.inheritance().isPartition()
                && InheritanceTree.parents(catalog, table).stream()
                        .map(parent -> parent.column(column.name()))
                        .anyMatch(inherited ->
                                inherited != null
                                        && inherited.isGenerated()
                                        && !expression(inherited).equals(expression(column)));
    }

    /// Leaves out the oids of functions, which older releases did not write.
    private static String expression(Column column) {
        return String.valueOf(column.defaultText()).replaceAll("/\\*oid \\d+\\*/", "");
    }

    private static Stream<Grants.Grant> grants(CatalogView catalog) {
        return Stream.of(CatalogPrefix.GRANTS, CatalogPrefix.DEFAULT_GRANTS)
                .flatMap(kind -> catalog.objects(kind).stream())
                .map(one ->
                        one instanceof Grants grants ? grants.list() : ((DefaultGrants) one).list())
                .flatMap(List::stream);
    }
}
