package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.catalog.TextSearchObject.Kind;
import java.util.List;
import java.util.Map;

/// `pg_ts_config`, `pg_ts_config_map`, `pg_ts_dict`, `pg_ts_parser` and `pg_ts_template`.
final class TextSearchTables {

    private TextSearchTables() {}

    static void addTo(Map<String, SystemScan.Table> tables) {
        tables.put("pg_ts_config", request -> objects(request, Kind.CONFIGURATION));
        tables.put("pg_ts_dict", request -> objects(request, Kind.DICTIONARY));
        tables.put(
                "pg_ts_config_map",
                new CachedRelation("pg_ts_config_map", TextSearchTables::mappings, false));
        for (var name : List.of("pg_ts_parser", "pg_ts_template")) {
            tables.put(name, new SeedRows(name, name, Map.of()));
        }
    }

    private static void objects(SystemScan request, Kind kind) {
        for (var object : TextSearchObject.all(request.catalog(), kind)) {
            var row =
                    new SystemRowBuilder(kind == Kind.DICTIONARY ? 6 : 5)
                            .oid(object.oid())
                            .text(object.name())
                            .oid(object.namespace())
                            .oid(object.owner())
                            .oid(object.parent());
            request.add(kind == Kind.DICTIONARY ? row.text(object.options()) : row);
        }
    }

    private static void mappings(SystemScan request) {
        for (var configuration : TextSearchObject.all(request.catalog(), Kind.CONFIGURATION)) {
            configuration
                    .mapping()
                    .forEach((token, dictionaries) -> {
                        for (int i = 0; i < dictionaries.size(); i++) {
                            request.add(
                                    new SystemRowBuilder(4)
                                            .oid(configuration.oid())
                                            .int4(token)
                                            .int4(i + 1)
                                            .oid(dictionaries.get(i)));
                        }
                    });
        }
    }
}
