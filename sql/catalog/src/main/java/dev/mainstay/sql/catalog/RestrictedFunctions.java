package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.AclKind;
import java.util.List;

/// The functions of extensions that PUBLIC may not execute: those of `amcheck`. Unlike other
/// built-in functions they have an ACL, which GRANT can change.
public final class RestrictedFunctions {

    static final int AMCHECK = Extension.FIRST_OID + 9;

    private RestrictedFunctions() {}

    public static boolean contains(int function) {
        var member = ExtensionMembers.find(function);
        return member != null && member.extension() == AMCHECK;
    }

    /// Returns the oids of the functions whose extension is installed.
    public static List<Integer> installed(CatalogView catalog) {
        return catalog.extension(AMCHECK) == null
                ? List.of()
                : ExtensionMembers.of(AMCHECK).stream().map(ExtensionMembers.Member::oid).toList();
    }

    /// Returns the ACL that CREATE EXTENSION gives a function.
    public static Grants initialGrants(int function) {
        int owner = BuiltInObjects.SUPERUSER;
        var grant = new Grants.Grant(owner, owner, Privileges.all(AclKind.FUNCTION), "");
        return new Grants(BuiltInObjects.CLASS_PROCEDURE, function, 0, List.of(grant));
    }

    public static Grants grants(int function, CatalogView catalog) {
        var stored = catalog.grants(BuiltInObjects.CLASS_PROCEDURE, function, 0);
        return stored == null ? initialGrants(function) : stored;
    }
}
