package dev.mainstay.sql.system.function;

import static dev.mainstay.sql.system.function.ResultValues.oid;

import dev.mainstay.sql.access.TablePolicies;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.PastCatalog;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import java.util.Comparator;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// Functions about the search path, keywords and options, and other small catalog functions.
final class SchemaFunctions {

    private static final int[] KEYWORD = {
        Oids.TEXT, Oids.INTERNAL_CHAR, Oids.BOOL, Oids.TEXT, Oids.TEXT
    };

    private SchemaFunctions() {}

    static void register(Builtins builtins) {
        builtins.zero("current_schema", SchemaFunctions::current)
                .one("current_schemas", SchemaFunctions::all)
                .zero("pg_my_temp_schema", SchemaFunctions::temporary)
                .one("pg_is_other_temp_schema", (call, id) -> isOtherTemporary(call, oid(id)))
                .rows("pg_get_keywords", (call, _) -> keywords(call))
                .rows("pg_options_to_table", (_, a) -> options(a[0]))
                .many("pg_describe_object", SchemaFunctions::describe)
                .one("pg_tablespace_location", (_, _) -> "")
                .one("row_security_active", SchemaFunctions::isRowSecurityActive)
                .one("row_security_active_name", SchemaFunctions::isRowSecurityActive);
    }

    private static @Nullable Object current(CallSite call) {
        var catalog = call.env().catalog();
        var schema = catalog.namespace(catalog.creationNamespace());
        return schema == null ? null : schema.name();
    }

    /// @param withImplicit whether to include schemas that are searched without being named
    private static Object all(CallSite call, @Nullable Object withImplicit) {
        var catalog = call.env().catalog();
        var setting = String.valueOf(call.env().setting("search_path"));
        boolean namesCatalog = setting.contains("pg_catalog");
        var names = new CheckedList<String>();
        for (int namespace : catalog.searchPath()) {
            var schema = catalog.namespace(namespace);
            if (schema == null) {
                continue;
            }
            boolean isImplicit =
                    schema.name().startsWith("pg_temp_")
                            || (namespace == BuiltInObjects.PG_CATALOG && !namesCatalog);
            if (!isImplicit || Boolean.TRUE.equals(withImplicit)) {
                names.add(schema.name());
            }
        }
        return ResultValues.texts(Oids.NAME, names);
    }

    private static Object isRowSecurityActive(CallSite call, @Nullable Object name) {
        var catalog = call.env().catalog();
        var table = PrivilegeFunctions.relation(call, name);
        return table != null
                && TablePolicies.isActive(
                        catalog,
                        call.env().session().identity().currentRole(),
                        PastCatalog.latest(catalog, table));
    }

    private static Object temporary(CallSite call) {
        var catalog = call.env().catalog();
        for (int namespace : catalog.searchPath()) {
            var schema = catalog.namespace(namespace);
            if (schema != null && schema.name().startsWith("pg_temp_")) {
                return Integer.toUnsignedLong(namespace);
            }
        }
        return 0L;
    }

    private static Object isOtherTemporary(CallSite call, int oid) {
        var schema = call.env().catalog().namespace(oid);
        return schema != null
                && schema.name().startsWith("pg_temp_")
                && !call.env().catalog().searchPath().contains(oid);
    }

    private static Iterator<@Nullable Object> keywords(CallSite call) {
        var words = new CheckedList<Seed.Row>();
        words.addAll(Seed.of("pg_keywords").rows());
        if (call.env().catalog().hasShape18()) {
            words.removeIf(row -> row.text("word").equals("recheck"));
            words.addAll(Seed.of("keywords18").rows());
            words.sort(Comparator.comparing(row -> row.text("word")));
        }
        var rows = new CheckedList<@Nullable Object>();
        for (var row : words) {
            rows.add(
                    ResultValues.row(
                            KEYWORD,
                            row.text("word"),
                            row.text("catcode"),
                            row.isTrue("barelabel"),
                            row.text("catdesc"),
                            row.text("baredesc")));
        }
        return rows.iterator();
    }

    private static Iterator<@Nullable Object> options(@Nullable Object options) {
        var rows = new CheckedList<@Nullable Object>();
        if (options instanceof PgArray array) {
            for (var option : ResultValues.strings(array)) {
                int equals = option.indexOf('=');
                rows.add(
                        ResultValues.row(
                                new int[] {Oids.TEXT, Oids.TEXT},
                                equals < 0 ? option : option.substring(0, equals),
                                equals < 0 ? null : option.substring(equals + 1)));
            }
        }
        return rows.iterator();
    }

    private static @Nullable Object describe(CallSite call, @Nullable Object[] a) {
        if (oid(a[0]) == 0 && oid(a[1]) == 0) {
            return null;
        }
        int column = a[2] instanceof Integer number ? number : 0;
        return call.env()
                .engine()
                .describer()
                .describe(new ObjectAddress(oid(a[0]), oid(a[1]), column));
    }
}
