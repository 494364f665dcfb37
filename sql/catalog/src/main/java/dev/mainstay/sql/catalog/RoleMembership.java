package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Makes `member` a member of `role`, WITH ADMIN OPTION if `isAdmin`.
///
/// @param inherit the option INHERIT; null if the member's attribute decides, as in PostgreSQL 15
/// @param canSet the option SET, which allows SET ROLE
/// @param byGrantor if several roles have granted the membership, the grant of each; else empty.
///   The other fields then hold the options that any of the grants gives
public record RoleMembership(
        int role,
        int member,
        int grantor,
        boolean isAdmin,
        @Nullable Boolean inherit,
        boolean canSet,
        List<RoleMembership> byGrantor)
        implements CatalogObject {

    public RoleMembership(int role, int member, int grantor, boolean isAdmin) {
        this(role, member, grantor, isAdmin, null, true);
    }

    public RoleMembership(
            int role,
            int member,
            int grantor,
            boolean isAdmin,
            @Nullable Boolean inherit,
            boolean canSet) {
        this(role, member, grantor, isAdmin, inherit, canSet, List.of());
    }

    /// Returns the membership that one or more grants of the same role to the same member make.
    public static RoleMembership of(List<RoleMembership> grants) {
        var first =
                grants.stream()
                        .filter(RoleMembership::isAdmin)
                        .findFirst()
                        .orElse(grants.getFirst());
        if (grants.size() == 1) {
            return first;
        }
        @Nullable Boolean inherit = false;
        if (grants.stream().anyMatch(grant -> Boolean.TRUE.equals(grant.inherit))) {
            inherit = true;
        } else if (grants.stream().anyMatch(grant -> grant.inherit == null)) {
            inherit = null;
        }
        return new RoleMembership(
                first.role,
                first.member,
                first.grantor,
                first.isAdmin,
                inherit,
                grants.stream().anyMatch(RoleMembership::canSet),
                List.copyOf(grants));
    }

    /// Returns the grant of each grantor.
    public List<RoleMembership> grants() {
        return byGrantor.isEmpty() ? List.of(this) : byGrantor;
    }

    /// Returns whether the grant has an option that PostgreSQL 15 lacks.
    public boolean isNewer() {
        return inherit != null || !canSet;
    }

    void write(CatalogFieldWriter to) {
        to.number(role)
                .number(member)
                .number(grantor)
                .flag(isAdmin)
                .section()
                .optional(inherit, CatalogFieldWriter::flag)
                .flag(!canSet)
                .list(byGrantor, (sink, grant) -> grant.write(sink));
    }

    static RoleMembership read(CatalogFieldReader from) {
        return new RoleMembership(
                from.number(),
                from.number(),
                from.number(),
                from.flag(),
                from.optional(CatalogFieldReader::flag),
                !from.flag(),
                from.list(RoleMembership::read));
    }

    /// Returns whether the member has the role's privileges without SET ROLE.
    public boolean inherits(CatalogView catalog) {
        if (inherit != null) {
            return inherit;
        }
        var known = catalog.role(member);
        return known == null || known.inherits();
    }

    /// Returns the grantor in the shape of PostgreSQL 18. pg_dumpall fails unless a chain of ADMIN
    /// options leads from each grantor to the first superuser. Any other grant, such as one by a
    /// role with CREATEROLE, shows as that superuser's.
    public int shownGrantor(CatalogView catalog) {
        var known = catalog.role(grantor);
        boolean isChained =
                known != null
                        && !known.isSuperuser()
                        && !adminGrants(grantor, catalog).isEmpty()
                        && !(isAdmin && isCircular(catalog));
        return isChained ? grantor : BuiltInObjects.SUPERUSER;
    }

    /// Returns whether the member has itself given the grantor its ADMIN option, directly or
    /// through other members.
    private boolean isCircular(CatalogView catalog) {
        var seen = new HashSet<Integer>();
        var open = new ArrayDeque<>(List.of(grantor));
        while (!open.isEmpty()) {
            int next = open.pop();
            if (seen.add(next)) {
                adminGrants(next, catalog).forEach(one -> open.push(one.grantor()));
            }
        }
        return seen.contains(member);
    }

    private List<RoleMembership> adminGrants(int holder, CatalogView catalog) {
        return catalog.object(new RoleMembership(role, holder, 0, false).key())
                        instanceof RoleMembership known
                ? known.grants().stream().filter(RoleMembership::isAdmin).toList()
                : List.of();
    }

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.ROLE_MEMBERSHIP, role, member);
    }
}
