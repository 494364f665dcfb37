package dev.mainstay.sql.undo;

import static dev.mainstay.sql.type.IdentifierQuoting.quote;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Grants.Grant;
import dev.mainstay.sql.catalog.MaintainGrants;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.sql.kind.AclPrivilege;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Writes the REVOKEs and GRANTs that give a new table or sequence the privileges of a dropped one,
/// whatever default privileges it was created with.
final class GrantScript {

    private final CatalogView today;
    private final String object;
    private final List<Step> steps = new ArrayList<>();

    /// The roles that may grant so far.
    private final Set<Integer> grantors = new HashSet<>();

    /// @param grantor the role that must run the statement; 0 for the owner or a member of it
    record Step(int grantor, String sql) {}

    private GrantScript(CatalogView today, Relation now) {
        this.today = today;
        object = (now.sequence() == null ? "TABLE " : "SEQUENCE ") + UndoContext.name(today, now);
    }

    static List<Step> of(CatalogView past, Relation old, CatalogView today, Relation now) {
        var script = new GrantScript(today, now);
        var kind = now.sequence() == null ? AclKind.RELATION : AclKind.SEQUENCE;
        var defaults = Privileges.defaults(kind, now.owner());
        // The past catalog enforces only the owner's privileges, but shows all.
        var shown = past.ofSnapshot();
        var wanted = shown.grants(BuiltInObjects.CLASS_RELATION, old.oid(), 0);
        var actual = today.grants(BuiltInObjects.CLASS_RELATION, now.oid(), 0);
        if (wanted != null || actual != null) {
            (actual == null ? defaults : actual.list())
                    .forEach(grant -> script.revoke(grant, kind, now.owner()));
            script.grant(wanted == null ? defaults : wanted.list(), "", now.owner());
        }
        for (var column : old.columns()) {
            var own = shown.grants(BuiltInObjects.CLASS_RELATION, old.oid(), column.number());
            if (own != null && !column.isDropped()) {
                script.grant(own.list(), " (" + quote(column.name()) + ")", now.owner());
            }
        }
        return script.steps;
    }

    static String role(CatalogView catalog, int oid) {
        return oid == 0 ? "PUBLIC" : quote(catalog.requireRole(oid).name());
    }

    /// Leaves the owner its MAINTAIN, whatever `ha.ddl_rules` makes of REVOKE ALL.
    private void revoke(Grant grant, AclKind kind, int owner) {
        var role = role(today, grant.grantee());
        if (MaintainGrants.isRevoked(grant)) {
            steps.add(new Step(0, "GRANT MAINTAIN ON " + object + " TO " + role));
        }
        if (kind == AclKind.RELATION && grant.grantee() == owner) {
            add(0, "REVOKE ", Privileges.all(kind), "", " ON " + object + " FROM " + role);
        } else {
            steps.add(new Step(0, "REVOKE ALL ON " + object + " FROM " + role));
        }
    }

    /// Adds each grant after the one that gives its grantor the option.
    private void grant(List<Grant> grants, String column, int owner) {
        grantors.add(owner);
        var open = new ArrayList<>(grants);
        while (!open.isEmpty()) {
            var next =
                    open.stream()
                            .filter(grant -> grantors.contains(grant.grantor()))
                            .findFirst()
                            .orElse(open.getFirst());
            open.remove(next);
            int grantor = next.grantor() == owner ? 0 : next.grantor();
            var to = " ON " + object + " TO " + role(today, next.grantee());
            var from = " ON " + object + " FROM " + role(today, next.grantee());
            var held = MaintainGrants.letters(next);
            if (MaintainGrants.isImplied(next)) {
                var option = next.options().isEmpty() ? "" : " WITH GRANT OPTION";
                steps.add(new Step(grantor, "GRANT ALL" + to + option));
                add(
                        grantor,
                        "GRANT ",
                        Privileges.common(held, Privileges.HISTORY),
                        "",
                        to + option);
                add(
                        grantor,
                        "REVOKE ",
                        Privileges.without(Privileges.all(AclKind.RELATION), held),
                        "",
                        from);
                if (!option.isEmpty()) {
                    add(
                            grantor,
                            "REVOKE GRANT OPTION FOR ",
                            Privileges.without(held, next.options()),
                            "",
                            from);
                }
            } else {
                add(grantor, "GRANT ", Privileges.without(held, next.options()), column, to);
                add(grantor, "GRANT ", next.options(), column, to + " WITH GRANT OPTION");
            }
            if (MaintainGrants.isRevoked(next)) {
                add(grantor, "REVOKE ", Privileges.MAINTAIN, "", from);
            }
            if (!next.options().isEmpty()) {
                grantors.add(next.grantee());
            }
        }
    }

    private void add(int grantor, String verb, String letters, String column, String rest) {
        if (!letters.isEmpty()) {
            var privileges =
                    letters.chars()
                            .mapToObj(letter -> AclPrivilege.of((char) letter).sqlName() + column)
                            .collect(Collectors.joining(", "));
            steps.add(new Step(grantor, verb + privileges + rest));
        }
    }
}
