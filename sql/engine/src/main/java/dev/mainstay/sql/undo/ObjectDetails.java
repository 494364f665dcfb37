package dev.mainstay.sql.undo;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Grants.Grant;
import dev.mainstay.sql.catalog.MaintainGrants;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.kind.AclKind;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Describes what an object has beside its definition, for [CatalogComparison].
///
/// @param today the catalog that names roles and collations, so that a rename is no difference
record ObjectDetails(CatalogView catalog, CatalogView today) {

    /// Returns the comment, the owner and the privileges of an object, and the collation and the
    /// settings of a column.
    Map<String, String> of(ObjectAddress address) {
        var details = new TreeMap<String, String>();
        var comment = catalog.comment(address.catalog(), address.object(), address.column());
        if (comment != null) {
            details.put("comment", comment);
        }
        var relation =
                address.catalog() == BuiltInObjects.CLASS_RELATION
                        ? catalog.relation(address.object())
                        : null;
        if (relation != null) {
            addPrivileges(relation, address.column(), details);
            if (address.column() > 0) {
                addDetails(relation.column(address.column()), details);
            } else {
                details.put("owner", role(relation.owner()));
            }
        }
        return details;
    }

    private void addDetails(Column column, Map<String, String> details) {
        int collation = column.collation();
        if (collation != 0 && collation != CollationCatalog.of(catalog).ofType(column.type())) {
            // A collation that still exists may have been renamed.
            var known = CollationCatalog.of(today);
            details.put(
                    "collation",
                    (known.find(collation) == null ? CollationCatalog.of(catalog) : known)
                            .name(collation));
        }
        if (!column.notNull().comment().isEmpty()) {
            details.put("comment of the NOT NULL constraint", column.notNull().comment());
        }
        column.settings().forEach((name, value) -> details.put("parameter " + name, value));
    }

    /// Lists the privileges in a fixed order, since an ACL has that of its GRANTs.
    private void addPrivileges(Relation relation, int column, Map<String, String> details) {
        var stored = catalog.grants(BuiltInObjects.CLASS_RELATION, relation.oid(), column);
        var kind = relation.sequence() == null ? AclKind.RELATION : AclKind.SEQUENCE;
        var defaults = column == 0 ? Privileges.defaults(kind, relation.owner()) : List.<Grant>of();
        var grants = stored == null ? defaults : stored.list();
        if (column == 0 && kind == AclKind.RELATION) {
            grants = MaintainGrants.withOwners(grants, relation.owner());
        }
        if (!grants.isEmpty()) {
            details.put(
                    "ACL",
                    grants.stream().map(this::aclItem).sorted().collect(Collectors.joining(", ")));
        }
    }

    private String aclItem(Grant grant) {
        var letters =
                Privileges.sorted(MaintainGrants.letters(grant))
                        .chars()
                        .mapToObj(Character::toString)
                        .map(letter -> grant.options().contains(letter) ? letter + "*" : letter)
                        .collect(Collectors.joining());
        return role(grant.grantee()) + "=" + letters + "/" + role(grant.grantor());
    }

    private String role(int oid) {
        return oid != 0 && today.role(oid) == null
                ? "a dropped role"
                : GrantScript.role(today, oid);
    }
}
