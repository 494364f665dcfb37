package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.Grants.Grant;
import dev.mainstay.sql.kind.AclKind;
import java.util.ArrayList;
import java.util.List;

/// How the ACL of a table stores the privilege MAINTAIN, which PostgreSQL 15 and releases up to 0.3
/// lack. Their ACLs and statements keep their meaning by two marks among a grant's letters:
///
/// - [#IMPLIED] stands beside a MAINTAIN that only GRANT ALL has given. It lasts while the grant
///   has UPDATE, DELETE or TRUNCATE, which allow every lock anyway. So a role that was reduced to
///   reading cannot lock the table.
/// - [#REVOKED] says that MAINTAIN was taken or left out on purpose. An owner has the privilege,
///   with or without the letter, unless its own grant has this mark. Another grant keeps the mark
///   only while PostgreSQL 15 would read it as ALL.
public final class MaintainGrants {

    public static final String IMPLIED = "+";
    public static final String REVOKED = "-";

    private static final String MAINTAIN = Privileges.MAINTAIN;
    private static final String OTHERS = Privileges.all(AclKind.RELATION);
    private static final String LOCKING = "wdD";

    private MaintainGrants() {}

    /// Returns a grant's privileges without the marks.
    public static String letters(Grant grant) {
        return Privileges.without(grant.privileges(), IMPLIED + REVOKED);
    }

    public static boolean isImplied(Grant grant) {
        return grant.privileges().contains(IMPLIED);
    }

    public static boolean isRevoked(Grant grant) {
        return grant.privileges().contains(REVOKED);
    }

    public static boolean isRevokedFrom(int owner, List<Grant> grants) {
        return grants.stream().anyMatch(grant -> grant.isOwnOf(owner) && isRevoked(grant));
    }

    /// Returns the stored form of the letters that GRANT ALL gives.
    public static String ofAll(String letters) {
        return letters.contains(MAINTAIN) && allowsLocks(letters) ? letters + IMPLIED : letters;
    }

    private static boolean allowsLocks(String letters) {
        return !Privileges.common(letters, LOCKING).isEmpty();
    }

    private static boolean hasAllOthers(String held) {
        return Privileges.common(OTHERS, held).equals(OTHERS);
    }

    /// Returns the privileges of two grants together. A MAINTAIN that either one names is not
    /// implied.
    public static String union(Grant one, Grant other) {
        var both = one.privileges() + other.privileges();
        boolean isImplied = both.contains(IMPLIED) && !isNamed(one) && !isNamed(other);
        return Privileges.sorted(both)
                + (isImplied ? IMPLIED : "")
                + (both.contains(REVOKED) ? REVOKED : "");
    }

    private static boolean isNamed(Grant grant) {
        return grant.privileges().contains(MAINTAIN) && !isImplied(grant);
    }

    /// Removes an implied MAINTAIN that has ended, and the marks that no longer apply.
    public static Grant normalized(Grant grant, int owner) {
        var held = grant.privileges();
        if (isImplied(grant) && !(held.contains(MAINTAIN) && allowsLocks(held))) {
            return grant.without(MAINTAIN + IMPLIED, "");
        }
        if (isImplied(grant) && !allowsLocks(grant.options())) {
            grant = grant.without("", MAINTAIN);
        }
        boolean keepsMark =
                !held.contains(MAINTAIN) && (grant.isOwnOf(owner) || hasAllOthers(held));
        return keepsMark ? grant : grant.without(REVOKED, "");
    }

    /// Removes the letter from the owner's own grant, so that an owner with all privileges has the
    /// default ACL again. A grant option needs the letter, and so does a grant without any other.
    public static Grant withoutOwners(Grant grant, int owner) {
        return grant.isOwnOf(owner)
                        && !grant.options().contains(MAINTAIN)
                        && !grant.privileges().equals(MAINTAIN)
                ? grant.without(MAINTAIN + IMPLIED, "")
                : grant;
    }

    /// Returns a table's ACL with the letter in the owner's own grant, unless it was revoked.
    public static List<Grant> withOwners(List<Grant> grants, int owner) {
        var shown = new ArrayList<>(grants);
        if (grants.stream().noneMatch(grant -> grant.isOwnOf(owner))) {
            shown.addFirst(new Grant(owner, owner, "", ""));
        }
        shown.replaceAll(grant ->
                grant.isOwnOf(owner) && !isRevoked(grant)
                        ? new Grant(
                                owner,
                                owner,
                                grant.privileges() + MAINTAIN,
                                grant.options().equals(OTHERS)
                                        ? OTHERS + MAINTAIN
                                        : grant.options())
                        : grant);
        return shown;
    }

    /// Returns whether pg_dump 15 or 16 would lose a MAINTAIN that a statement has named, or has
    /// left out on purpose. They ignore the letter, and write ALL for the seven others.
    public static boolean needsNewerDump(Grant grant) {
        return isRevoked(grant)
                || (isNamed(grant)
                        && grant.grantee() != grant.grantor()
                        && !(hasAllOthers(grant.privileges())
                                && grant.options().contains(MAINTAIN)
                                        == hasAllOthers(grant.options())));
    }
}
