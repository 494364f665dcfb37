package dev.mainstay.sql.system.function;

import static dev.mainstay.sql.system.function.ResultValues.oid;

import dev.mainstay.sql.catalog.Grants.Grant;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.catalog.RoleKeys;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.HashFunctions;
import dev.mainstay.sql.function.StrictArguments;
import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.system.AclItems;
import dev.mainstay.sql.type.AclItem;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.ValueLimit;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The functions of type `aclitem`, which is one grant: `bob=r/postgres`.
final class AclFunctions {

    private static final int[] EXPLODED = {Oids.OID, Oids.OID, Oids.TEXT, Oids.BOOL};

    private AclFunctions() {}

    static void register(Builtins builtins) {
        builtins.two("acldefault_sql", AclFunctions::defaults)
                .rows("aclexplode", (call, a) -> explode(call, a[0]))
                .two("aclitem_eq", (_, a, b) -> String.valueOf(a).equals(String.valueOf(b)))
                .two("aclcontains", (_, a, b) -> contains(a, AclItem.of(String.valueOf(b))))
                .one("hash_aclitem", AclFunctions::hash)
                .two(
                        "hash_aclitem_extended",
                        (call, a, b) -> hash(call, a, StrictArguments.int8(b)))
                .many("makeaclitem", AclFunctions::make);
        for (var name : List.of("aclinsert", "aclremove")) {
            builtins.two(
                    name,
                    (_, _, _) -> {
                        throw SqlErrors.notSupported(name + " is no longer supported");
                    });
        }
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
        var grants = Privileges.defaults(type, oid(owner));
        return type == AclKind.RELATION
                ? AclItems.ofTable(grants, oid(owner), call.env(), call.env().catalog())
                : AclItems.array(grants, call.env().catalog());
    }

    private static Iterator<@Nullable Object> explode(CallSite call, @Nullable Object acl) {
        var rows = new CheckedList<@Nullable Object>();
        var keys = new RoleKeys(call.env().catalog());
        for (var item : items(acl)) {
            for (var privilege : AclPrivilege.values()) {
                if (privilege.isIn(AclItem.LETTERS) && item.has(privilege.letter(), false)) {
                    rows.add(
                            ResultValues.row(
                                    EXPLODED,
                                    Integer.toUnsignedLong(keys.oid(item.grantor())),
                                    Integer.toUnsignedLong(keys.oid(item.grantee())),
                                    privilege.sqlName(),
                                    item.has(privilege.letter(), true)));
                }
            }
        }
        return rows.iterator();
    }

    private static List<AclItem> items(@Nullable Object acl) {
        var items = new CheckedList<AclItem>();
        if (acl instanceof PgArray array) {
            if (array.dimensions() > 1) {
                throw SqlErrors.invalidParameter("ACL arrays must be one-dimensional");
            }
            for (var value : array.elements()) {
                if (value == null) {
                    throw SqlErrors.nullNotAllowed("ACL arrays must not contain null values");
                }
                items.add(AclItem.of((String) value));
            }
        }
        return items;
    }

    private static boolean contains(@Nullable Object acl, AclItem part) {
        return items(acl).stream()
                .anyMatch(item ->
                        item.grantee().equals(part.grantee())
                                && item.grantor().equals(part.grantor())
                                && (part.rights() & ~item.rights()) == 0);
    }

    private static int hash(CallSite call, @Nullable Object value) {
        var keys = new RoleKeys(call.env().catalog());
        var item = AclItem.of(String.valueOf(value));
        return item.rights() + keys.oid(item.grantee()) + keys.oid(item.grantor());
    }

    private static long hash(CallSite call, @Nullable Object value, long seed) {
        int sum = hash(call, value);
        return seed == 0
                ? Integer.toUnsignedLong(sum)
                : HashFunctions.hash(Types.get(Oids.INT4), sum, seed);
    }

    private static Object make(CallSite call, @Nullable Object[] a) {
        var letters = new StringBuilder();
        for (var name : ValueLimit.split(String.valueOf(a[2]), ",")) {
            var privilege = AclPrivilege.named(name.strip().toUpperCase(Locale.ROOT));
            if (privilege != null && privilege.isIn(AclItem.LETTERS)) {
                letters.append(privilege.letter());
            } else if (!name.strip().equalsIgnoreCase("RULE")) {
                // PostgreSQL 15 still accepts the obsolete RULE, and ignores it.
                throw SqlErrors.invalidParameter(
                        "unrecognized privilege type: \"" + name.strip() + "\"");
            }
        }
        var sorted = Privileges.sorted(letters.toString());
        var options = Boolean.TRUE.equals(a[3]) ? sorted : "";
        return AclItems.value(
                new Grant(oid(a[0]), oid(a[1]), sorted, options), call.env().catalog());
    }
}
