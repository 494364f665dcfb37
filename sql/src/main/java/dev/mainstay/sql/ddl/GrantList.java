package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.Grants.Grant;
import dev.mainstay.sql.catalog.Privileges;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/// The grants on one object, one for each grantee and grantor. Each goes back to the owner, by a
/// chain of grant options.
///
/// @param ofTable for a column the grants on its table, whose options count for it
record GrantList(List<Grant> grants, int owner, List<Grant> ofTable) {

    GrantList(List<Grant> grants, int owner) {
        this(grants, owner, List.of());
    }

    private GrantList of(List<Grant> others) {
        return new GrantList(others, owner, ofTable);
    }

    private static boolean areOfSameRoles(Grant one, Grant other) {
        return one.grantee() == other.grantee() && one.grantor() == other.grantor();
    }

    GrantList with(Grant more) {
        var changed = new ArrayList<>(grants);
        if (changed.stream().noneMatch(grant -> areOfSameRoles(grant, more))) {
            changed.add(more);
        }
        changed.replaceAll(grant ->
                areOfSameRoles(grant, more)
                        ? new Grant(
                                grant.grantee(),
                                grant.grantor(),
                                Privileges.sorted(grant.privileges() + more.privileges()),
                                Privileges.sorted(grant.options() + more.options()))
                        : grant);
        return of(changed);
    }

    /// Takes the privileges of `less` away, and its options.
    GrantList without(Grant less) {
        return changed(grant ->
                areOfSameRoles(grant, less)
                        ? less(grant, less.privileges(), less.options())
                        : grant);
    }

    private static Grant less(Grant grant, String privileges, String options) {
        return new Grant(
                grant.grantee(),
                grant.grantor(),
                Privileges.without(grant.privileges(), privileges),
                Privileges.without(grant.options(), privileges + options));
    }

    private GrantList changed(UnaryOperator<Grant> change) {
        var changed = of(List.of());
        for (var grant : grants) {
            var now = change.apply(grant);
            if (!now.privileges().isEmpty()) {
                changed = changed.with(now);
            }
        }
        return changed;
    }

    /// Without what its grantor may no longer hand on.
    GrantList supported() {
        var options = options();
        return changed(grant ->
                less(
                        grant,
                        Privileges.without(grant.privileges(), options(options, grant.grantor())),
                        ""));
    }

    /// What goes back to nobody is the owner's to revoke: earlier builds kept a former owner as the
    /// grantor.
    GrantList adopted() {
        var options = options();
        return changed(grant ->
                options(options, grant.grantor()).isEmpty()
                        ? new Grant(grant.grantee(), owner, grant.privileges(), grant.options())
                        : grant);
    }

    /// Whether the grantor has some of these options only by way of the grantee.
    boolean isCircle(Grant more) {
        var others =
                changed(grant ->
                        grant.grantee() == more.grantee()
                                ? less(grant, "", grant.options())
                                : grant);
        return !Privileges.without(more.options(), options(others.options(), more.grantor()))
                .isEmpty();
    }

    private static String options(Map<Integer, String> options, int role) {
        return options.getOrDefault(role, "");
    }

    /// What each role may hand on.
    private Map<Integer, String> options() {
        var options = new HashMap<Integer, String>();
        for (var grant : ofTable) {
            options.merge(grant.grantee(), grant.options(), String::concat);
        }
        options.put(owner, Privileges.ORDER);
        for (boolean hasGrown = true; hasGrown; ) {
            hasGrown = false;
            for (var grant : grants) {
                var given = Privileges.common(grant.options(), options(options, grant.grantor()));
                var more = Privileges.without(given, options(options, grant.grantee()));
                if (!more.isEmpty()) {
                    options.merge(grant.grantee(), more, String::concat);
                    hasGrown = true;
                }
            }
        }
        return options;
    }

    /// The next owner has what this one had, and has granted what this one granted.
    GrantList handedTo(int next) {
        var handed =
                adopted()
                        .changed(grant ->
                                new Grant(
                                        grant.grantee() == owner ? next : grant.grantee(),
                                        grant.grantor() == owner ? next : grant.grantor(),
                                        grant.privileges(),
                                        grant.options()));
        return new GrantList(handed.grants, next, ofTable);
    }
}
