package dev.mainstay.sql.function.catalog;

import dev.mainstay.sql.catalog.BuiltIn;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.Membership;
import dev.mainstay.sql.catalog.Privileges;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// What one role may do, by itself, as everybody, and by the roles that it is a member of.
public final class Rights {

    private static final int READ_ALL = 6181;
    private static final int WRITE_ALL = 6182;

    private final CatalogView catalog;
    private final Role role;
    private final Set<Integer> roles = new HashSet<>();

    public Rights(CatalogView catalog, Role role) {
        this.catalog = catalog;
        this.role = role;
        addWithGroups(role.oid());
    }

    private void addWithGroups(int member) {
        if (!roles.add(member)) {
            return;
        }
        var known = catalog.role(member);
        if (known != null && !known.inherits()) {
            return;
        }
        for (var object : catalog.objects()) {
            if (object instanceof Membership m && m.member() == member) {
                addWithGroups(m.role());
            }
        }
    }

    /// Whether it has all that the other role has.
    public boolean isMemberOf(int other) {
        return role.isSuperuser() || roles.contains(other);
    }

    /// Whether it may SET ROLE to the other one: for that nothing needs to be inherited.
    public boolean mayBecome(int other) {
        return role.isSuperuser() || leadsTo(role.oid(), other, new HashSet<>());
    }

    private boolean leadsTo(int member, int group, Set<Integer> seen) {
        if (member == group) {
            return true;
        }
        for (var object : catalog.objects()) {
            if (object instanceof Membership m
                    && m.member() == member
                    && seen.add(m.role())
                    && leadsTo(m.role(), group, seen)) {
                return true;
            }
        }
        return false;
    }

    /// Whether it may let others in.
    public boolean isAdminOf(int other) {
        if (role.isSuperuser()) {
            return true;
        }
        for (var object : catalog.objects()) {
            if (object instanceof Membership m
                    && m.role() == other
                    && m.isAdmin()
                    && roles.contains(m.member())) {
                return true;
            }
        }
        return false;
    }

    /// An object whose grants are asked; `kind` as [Privileges#all] has it.
    public record Target(int catalog, int object, int column, char kind, int owner) {}

    /// @param withOption whether it must be allowed to hand the privilege on
    public boolean has(Target target, char privilege, boolean withOption) {
        if (role.isSuperuser()) {
            return true;
        }
        boolean isTable = target.kind == 'r' || target.kind == 'c';
        if (!withOption
                && isTable
                && ((privilege == 'r' && roles.contains(READ_ALL))
                        || ("awd".indexOf(privilege) >= 0 && roles.contains(WRITE_ALL)))) {
            return true;
        }
        boolean isOwner = roles.contains(target.owner);
        for (var grant : grants(target)) {
            boolean isMine = grant.grantee() == 0 || roles.contains(grant.grantee());
            var letters = withOption ? grant.options() : grant.privileges();
            if (isMine && letters.indexOf(privilege) >= 0) {
                return true;
            }
            if (isMine && isOwner && grant.privileges().indexOf(privilege) >= 0) {
                return true;
            }
        }
        return false;
    }

    private List<Grants.Grant> grants(Target target) {
        var grants = catalog.grants(target.catalog, target.object, target.column);
        return grants == null ? Privileges.defaults(target.kind, target.owner) : grants.list();
    }

    /// The rights on a relation, or with `column` on a column of it; null if there is none.
    public static Target table(dev.mainstay.sql.catalog.Relation relation, int column) {
        char kind = column != 0 ? 'c' : relation.kind() == 'S' ? 's' : 'r';
        return new Target(BuiltIn.CLASS_RELATION, relation.oid(), column, kind, relation.owner());
    }
}
