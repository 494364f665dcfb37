package dev.mainstay.sql.system.function;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.ExtensionMembership;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.extension.ExtensionFolders;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.Extensions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `pg_extension_update_paths` and `pg_extension_config_dump`.
final class ExtensionFunctions {

    private ExtensionFunctions() {}

    static void register(Builtins builtins) {
        ViewFunctions.add(
                builtins,
                "pg_extension_update_paths",
                (call, a) -> updatePaths(call, String.valueOf(a[0])));
        builtins.two(
                "pg_extension_config_dump",
                (call, a, b) ->
                        dumpConfig(
                                call,
                                ((Long) Objects.requireNonNull(a)).intValue(),
                                String.valueOf(b)));
    }

    /// A built-in extension has one version, and so no paths.
    private static List<Map<String, @Nullable Object>> updatePaths(CallSite call, String name) {
        var rows = new CheckedList<Map<String, @Nullable Object>>();
        if (Extensions.isBuiltIn(name)) {
            return rows;
        }
        var versions = new ExtensionFolders(call.env().engine().cluster()).get(name).versions();
        for (var source : versions.all()) {
            for (var target : versions.all()) {
                if (!source.equals(target)) {
                    var path = versions.updatePath(source, target);
                    var row =
                            new HashMap<String, @Nullable Object>(
                                    Map.of("source", source, "target", target));
                    row.put("path", path == null ? null : String.join("--", path));
                    rows.add(row);
                }
            }
        }
        return rows;
    }

    private static Object dumpConfig(CallSite call, int oid, String condition) {
        var script = call.env().session().extensionScript();
        if (script.extension() == 0) {
            throw SqlErrors.notSupported(
                    "pg_extension_config_dump() can only be called from an SQL script executed by"
                            + " CREATE EXTENSION");
        }
        var catalog = call.env().catalog();
        var table = catalog.relation(oid);
        if (table == null) {
            throw SqlErrors.undefinedTable(
                    "OID " + Integer.toUnsignedString(oid) + " does not refer to a table");
        }
        var membership =
                ExtensionMembership.find(
                        catalog, new ObjectAddress(BuiltInObjects.CLASS_RELATION, oid, 0));
        if (membership == null || membership.extension() != script.extension()) {
            throw SqlErrors.wrongState(
                    "table \"%s\" is not a member of the extension being created"
                            .formatted(table.name()));
        }
        script.addConfigTable(oid, condition);
        return "";
    }
}
