package dev.mainstay.sql.system.function;

import static dev.mainstay.sql.system.function.ResultValues.oid;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.OperatorCatalog;
import dev.mainstay.sql.function.ProcedureCatalog;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `pg_table_is_visible` and its relatives, and `pg_get_userbyid`.
final class VisibilityFunctions {

    private static final int PG_CATALOG = 11;

    private VisibilityFunctions() {}

    static void register(Builtins builtins) {
        builtins.one("pg_get_userbyid", VisibilityFunctions::user);
        registerVisibility(builtins);
    }

    private static void registerVisibility(Builtins builtins) {
        builtins.one("pg_table_is_visible", (call, id) -> isTableVisible(call, oid(id)))
                .one("pg_type_is_visible", (call, id) -> isTypeVisible(call, oid(id)))
                .one("pg_function_is_visible", (call, id) -> isFunctionVisible(call, oid(id)))
                .one(
                        "pg_operator_is_visible",
                        (call, id) -> isOperatorVisible(call.env().catalog(), oid(id)));
        for (var kind : new String[] {"conversion", "opclass", "opfamily"}) {
            builtins.one(
                    "pg_" + kind + "_is_visible",
                    (call, id) -> ExtensionMembers.isOnPath(oid(id), call.env().catalog()));
        }
        for (var kind : List.of("config", "dict", "parser", "template")) {
            builtins.one(
                    "pg_ts_" + kind + "_is_visible",
                    (call, id) -> {
                        var catalog = call.env().catalog();
                        var object = TextSearchObject.find(catalog, oid(id));
                        return object == null
                                ? null
                                : object.isVisible(catalog, catalog.searchPath());
                    });
        }
    }

    private static Object user(CallSite call, @Nullable Object id) {
        var role = call.env().catalog().role(oid(id));
        return role == null ? "unknown (OID=" + id + ")" : role.name();
    }

    private static @Nullable Object isTableVisible(CallSite call, int oid) {
        var catalog = call.env().catalog();
        var relation = catalog.relation(oid);
        if (relation != null) {
            return catalog.isVisible(relation.namespace(), relation.name());
        }
        var table = catalog.tableOfIndex(oid);
        var index = table == null ? null : table.index(oid);
        if (table == null || index == null) {
            return null;
        }
        return catalog.isVisible(table.namespace(), index.name());
    }

    private static @Nullable Object isTypeVisible(CallSite call, int oid) {
        var catalog = call.env().catalog();
        var type = catalog.type(oid);
        return type == null ? null : catalog.isVisible(type);
    }

    /// A function is not visible if one with the same arguments comes first on the search path.
    private static @Nullable Object isFunctionVisible(CallSite call, int oid) {
        var catalog = call.env().catalog();
        var procedure = ProcedureCatalog.of(catalog, oid);
        if (procedure == null || procedure.namespace() == PG_CATALOG) {
            return isBuiltInVisible(call, procedure);
        }
        var path = OperatorCatalog.searchPath(catalog, catalog.searchPath());
        return ProcedureCatalog.visible(catalog, procedure.name(), path).stream()
                .anyMatch(found -> found.oid() == oid);
    }

    private static @Nullable Object isBuiltInVisible(CallSite call, @Nullable Object object) {
        return object == null ? null : call.env().catalog().searchPath().contains(PG_CATALOG);
    }

    private static @Nullable Object isOperatorVisible(CatalogView catalog, int oid) {
        var operator = OperatorCatalog.of(catalog, oid);
        return operator == null ? null : OperatorCatalog.isVisible(catalog, operator);
    }
}
