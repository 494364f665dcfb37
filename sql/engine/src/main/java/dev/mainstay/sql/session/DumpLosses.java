package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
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
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.catalog.StoredStems;
import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.catalog.VersionDefaults;
import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.kind.DdlRules;
import dev.mainstay.sql.kind.IdentityKind;
import dev.mainstay.sql.setting.ServerVersion;
import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Lists what a dump would change or drop if the catalogs have the shape of PostgreSQL 15. Any of
/// it makes [DumpGuard] fail the dump, so nothing is listed that statements of PostgreSQL 15 create
/// in a database of 15.
final class DumpLosses {

    private DumpLosses() {}

    /// Returns the objects that a dump of these relations would change or drop, such as `virtual
    /// generated column a of table t`. Any of them fails the dump.
    static List<String> changedObjects(
            CatalogView catalog, List<Relation> dumped, VersionDefaults versions) {
        boolean hasRules18 = versions.is18(catalog, catalog.databaseOid(), DdlRules.SETTING);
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
            table.triggers().stream()
                    .filter(trigger ->
                            trigger.isDeferrable() && (trigger.runsAsWriter() || hasRules18))
                    .forEach(trigger ->
                            changed.add(
                                    "the role of deferred trigger %s of table %s"
                                            .formatted(trigger.name(), table.name())));
        }
        boolean reports18 = versions.is18(catalog, catalog.databaseOid(), ServerVersion.SETTING);
        changed.addAll(changedNotNullNames(catalog, dumped, reports18 || hasRules18));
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

    /// PostgreSQL 15 accepts a name for NOT NULL and discards it. So a name counts only in a
    /// database that is set up for 18.
    private static List<String> changedNotNullNames(
            CatalogView catalog, List<Relation> dumped, boolean hasNames) {
        var ofDomains =
                NotNullConstraint.withDetails(catalog).filter(one -> one.column().number() == 0);
        return Stream.concat(
                        dumped.stream().flatMap(table -> NotNullConstraint.of(table).stream()),
                        ofDomains)
                .filter(one ->
                        !one.details().comment().isEmpty() || (hasNames && !one.hasGeneratedName()))
                .map(one -> "the name or comment of NOT NULL constraint " + one.name())
                .toList();
    }

    /// Returns what pg_dump 18 keeps of a relation even in the shape of 15, and older versions may
    /// not.
    static List<String> changedByOlderPrograms(
            CatalogView catalog, Relation table, VersionDefaults versions) {
        var changed = new ArrayList<String>();
        var grants = catalog.grants(BuiltInObjects.CLASS_RELATION, table.oid(), 0);
        if (grants != null && needsNewerDump(grants.list())) {
            changed.add("the privilege MAINTAIN on " + table.name());
        }
        if (table.isPartitioned()
                && table.columns().stream()
                        .anyMatch(column ->
                                column.identity() == IdentityKind.ALWAYS
                                        && column.bindsPartitions())) {
            changed.add("GENERATED ALWAYS in the partitions of table " + table.name());
        }
        // A restore takes the stems in a script of these programs for those of 15.
        if (!versions.stemmerVersion(catalog.currentDatabase()).equals("15")
                && StoredStems.areDumped(table, catalog)) {
            changed.add("the text search stems of PostgreSQL 18 in " + table.name());
        }
        return changed;
    }

    /// Returns the lost privileges that belong to no dumped relation: the default privileges, and
    /// those on system relations.
    static List<String> changedGrants(CatalogView catalog, boolean isPgDump18) {
        var changed = new ArrayList<String>();
        for (var object : catalog.objects(CatalogPrefix.GRANTS)) {
            var grants = (Grants) object;
            boolean isOfSystem =
                    grants.catalog() == BuiltInObjects.CLASS_RELATION
                            && CatalogKeys.isBuiltIn(grants.object());
            var system = isOfSystem ? catalog.relation(grants.object()) : null;
            if (system != null
                    && (Shape18.added(system.name()) != null
                            || (!isPgDump18 && needsNewerDump(grants.list())))) {
                changed.add("the privileges on " + system.name());
            }
        }
        if (isPgDump18) {
            return changed;
        }
        for (var object : catalog.objects(CatalogPrefix.DEFAULT_GRANTS)) {
            var grants = (DefaultGrants) object;
            var owner = " of role " + roleName(catalog, grants.role());
            if (grants.kind() == AclKind.LARGE_OBJECT) {
                changed.add("the default privileges on large objects" + owner);
            } else if (needsNewerDump(grants.list())) {
                changed.add("MAINTAIN in the default privileges" + owner);
            }
        }
        return changed;
    }

    /// Returns where a role other than the owner has the privilege HISTORY, which no dump holds.
    static List<String> historyGrants(CatalogView catalog, List<Relation> dumped) {
        var places = new ArrayList<String>();
        for (var table : dumped) {
            var grants = catalog.grants(BuiltInObjects.CLASS_RELATION, table.oid(), 0);
            if (grants != null && grantsHistory(grants.list(), table.owner())) {
                places.add("on " + IdentifierQuoting.quote(table.name()));
            }
        }
        for (var object : catalog.objects(CatalogPrefix.DEFAULT_GRANTS)) {
            var grants = (DefaultGrants) object;
            if (grantsHistory(grants.list(), grants.role())) {
                places.add("in the default privileges of role " + roleName(catalog, grants.role()));
            }
        }
        return places;
    }

    private static boolean grantsHistory(List<Grants.Grant> acl, int owner) {
        return acl.stream()
                .anyMatch(grant ->
                        grant.grantee() != owner && AclPrivilege.HISTORY.isIn(grant.privileges()));
    }

    private static boolean needsNewerDump(List<Grants.Grant> acl) {
        return acl.stream().anyMatch(MaintainGrants::needsNewerDump);
    }

    /// Returns the memberships whose options or grantors `pg_auth_members` cannot show.
    static List<String> changedMemberships(CatalogView catalog) {
        var changed = new ArrayList<String>();
        for (var object : catalog.objects(CatalogPrefix.ROLE_MEMBERSHIP)) {
            var membership = (RoleMembership) object;
            var grant =
                    "GRANT %s TO %s"
                            .formatted(
                                    roleName(catalog, membership.role()),
                                    roleName(catalog, membership.member()));
            boolean inherits = membership.inherits(catalog);
            if (!membership.canSet()
                    || inherits != catalog.requireRole(membership.member()).inherits()) {
                changed.add(
                        "%s WITH INHERIT %s, SET %s"
                                .formatted(grant, inherits, membership.canSet()));
            } else if (membership.byGrantor().stream().anyMatch(RoleMembership::isNewer)) {
                changed.add("the several grantors of " + grant);
            }
        }
        return changed;
    }

    private static String roleName(CatalogView catalog, int role) {
        return IdentifierQuoting.quote(catalog.requireRole(role).name());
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
}
