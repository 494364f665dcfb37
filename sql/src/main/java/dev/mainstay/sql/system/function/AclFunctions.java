package dev.mainstay.sql.system.function;

import static dev.mainstay.sql.system.function.ResultValues.oid;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Grants.Grant;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.ValueLimit;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The functions of type `aclitem`, which is a grant as text: `bob=r/postgres`.
final class AclFunctions {

    private static final int[] EXPLODED = {Oids.OID, Oids.OID, Oids.TEXT, Oids.BOOL};

    private AclFunctions() {}

    static void register(Builtins builtins) {
        builtins.two("acldefault_sql", AclFunctions::defaults)
                .rows("aclexplode", (call, a) -> explode(call, a[0]))
                .two("aclitem_eq", (_, a, b) -> String.valueOf(a).equals(String.valueOf(b)))
                .many("makeaclitem", AclFunctions::make);
    }

    private static Object defaults(CallSite call, @Nullable Object kind, @Nullable Object owner) {
        var letter = String.valueOf(kind);
        var type =
                Arrays.stream(AclKind.values())
                        .filter(known -> letter.indexOf(known.letter()) == 0)
                        .findFirst()
                        .orElse(null);
        if (type == null) {
            throw SqlErrors.internal("unrecognized object type abbreviation: " + kind);
        }
        var catalog = call.env().catalog();
        var texts =
                Privileges.defaults(type, oid(owner)).stream()
                        .map(grant -> Privileges.text(grant, catalog))
                        .toList();
        return ResultValues.texts(Oids.ACLITEM, texts);
    }

    private static Iterator<@Nullable Object> explode(CallSite call, @Nullable Object items) {
        var rows = new CheckedList<@Nullable Object>();
        if (items instanceof PgArray array) {
            for (var item : ResultValues.strings(array)) {
                var grant = read(call.env().catalog(), item);
                var letters = grant.privileges();
                for (int i = 0; i < letters.length(); i++) {
                    char letter = letters.charAt(i);
                    rows.add(
                            ResultValues.row(
                                    EXPLODED,
                                    Integer.toUnsignedLong(grant.grantor()),
                                    Integer.toUnsignedLong(grant.grantee()),
                                    AclPrivilege.of(letter).sqlName(),
                                    grant.options().indexOf(letter) >= 0));
                }
            }
        }
        return rows.iterator();
    }

    private static Grant read(CatalogView catalog, String item) {
        int slash = item.lastIndexOf('/');
        int equals = item.lastIndexOf('=', slash);
        if (slash < 0 || equals < 0) {
            throw SqlErrors.invalidText("missing \"=\" sign");
        }
        var privileges = new StringBuilder();
        var options = new StringBuilder();
        for (int i = equals + 1; i < slash; i++) {
            if (item.charAt(i) == '*') {
                options.append(item.charAt(i - 1));
            } else {
                privileges.append(item.charAt(i));
            }
        }
        return new Grant(
                role(catalog, item.substring(0, equals)),
                role(catalog, item.substring(slash + 1)),
                Privileges.sorted(privileges.toString()),
                options.toString());
    }

    private static int role(CatalogView catalog, String name) {
        if (name.isEmpty()) {
            return 0;
        }
        var plain =
                name.startsWith("\"")
                        ? name.substring(1, name.length() - 1).replace("\"\"", "\"")
                        : name;
        return catalog.requireRole(plain).oid();
    }

    private static Object make(CallSite call, @Nullable Object[] a) {
        var letters = new StringBuilder();
        for (var name : ValueLimit.split(String.valueOf(a[2]), ",")) {
            var privilege = AclPrivilege.named(name.strip().toUpperCase(Locale.ROOT));
            if (privilege != null) {
                letters.append(privilege.letter());
            } else if (!name.strip().equalsIgnoreCase("RULE")) {
                // PostgreSQL 15 still accepts the obsolete RULE, and ignores it.
                throw SqlErrors.invalidParameter(
                        "unrecognized privilege type: \"" + name.strip() + "\"");
            }
        }
        var sorted = Privileges.sorted(letters.toString());
        var options = Boolean.TRUE.equals(a[3]) ? sorted : "";
        return Privileges.text(
                new Grant(oid(a[0]), oid(a[1]), sorted, options), call.env().catalog());
    }
}
