package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.Grants.Grant;
import dev.mainstay.sql.catalog.MaintainGrants;
import dev.mainstay.sql.catalog.Privileges;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/// The ACL of one object, with one grant for each pair of grantee and grantor. Every grant derives
/// from the owner through a chain of grant options.
///
/// @param ofTable for a column, the grants on its table, whose options count for the column too
public record GrantList(List<Grant> grants, int owner, List<Grant> ofTable) {

    public GrantList(List<Grant> grants, int owner) {
        this(grants, owner, List.of());
    }

    private GrantList of(List<Grant> others) {
        return new GrantList(others, owner, ofTable);
    }

    private static boolean areOfSameRoles(Grant one, Grant other) {
        return one.grantee() == other.grantee() && one.grantor() == other.grantor();
    }

    public GrantList with(Grant more) {
        var changed = new ArrayList<>(grants);
        if (changed.stream().noneMatch(grant -> areOfSameRoles(grant, more))) {
            changed.add(more);
        }
        changed.replaceAll(grant ->
                areOfSameRoles(grant, more)
                        ? new Grant(
                                grant.grantee(),
                                grant.grantor(),
                                MaintainGrants.union(grant, more),
                                Privileges.sorted(grant.options() + more.options()))
                        : grant);
        changed.replaceAll(grant ->
                areOfSameRoles(grant, more) ? MaintainGrants.normalized(grant, owner) : grant);
        changed.removeIf(grant -> grant.privileges().isEmpty());
        return of(changed);
    }

    /// Revokes the privileges and grant options of `less`.
    public GrantList without(Grant less) {
        return changed(grant ->
                areOfSameRoles(grant, less)
                        ? grant.without(less.privileges(), less.options())
                        : grant);
    }

    /// Keeps the owner's full grant on a table equal to the default one, which lacks MAINTAIN.
    public GrantList withoutMaintainOfOwner() {
        return changed(grant -> MaintainGrants.withoutOwners(grant, owner));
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

    /// Removes the privileges whose grantor no longer has the grant option.
    public GrantList withoutUnsupported() {
        var options = options();
        return changed(grant ->
                grant.without(
                        Privileges.without(
                                MaintainGrants.letters(grant), options(options, grant.grantor())),
                        ""));
    }

    /// Makes the owner the grantor of grants that derive from nobody. Earlier builds kept a former
    /// owner as the grantor.
    public GrantList withOrphansAdopted() {
        var options = options();
        return changed(grant ->
                options(options, grant.grantor()).isEmpty()
                        ? new Grant(grant.grantee(), owner, grant.privileges(), grant.options())
                        : grant);
    }

    /// Returns whether the grantor has some of these grant options only through the grantee.
    public boolean isCircular(Grant more) {
        var others =
                changed(grant ->
                        grant.grantee() == more.grantee()
                                ? grant.without("", grant.options())
                                : grant);
        return !Privileges.without(more.options(), options(others.options(), more.grantor()))
                .isEmpty();
    }

    private static String options(Map<Integer, String> options, int role) {
        return options.getOrDefault(role, "");
    }

    /// Returns the grant options that each role holds.
    private Map<Integer, String> options() {
        var options = new HashMap<Integer, String>();
        for (var grant : ofTable) {
            options.merge(grant.grantee(), grant.options(), String::concat);
        }
        options.put(owner, Privileges.LETTERS);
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

    /// Transfers the ACL to a new owner, who replaces the old one as grantee and as grantor. The
    /// new owner has MAINTAIN if the old one had it, whatever was revoked from the new one.
    public GrantList withOwner(int next) {
        return new GrantList(withOrphansAdopted().grants, next, ofTable)
                .changed(grant ->
                        new Grant(
                                grant.grantee() == owner ? next : grant.grantee(),
                                grant.grantor() == owner ? next : grant.grantor(),
                                grant.grantee() == next && !grant.isOwnOf(owner)
                                        ? Privileges.without(
                                                grant.privileges(), MaintainGrants.REVOKED)
                                        : grant.privileges(),
                                grant.options()));
    }
}
