package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.Routine.Parameter;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.type.Oids;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The rows of `pg_proc` for user-defined routines.
final class RoutineRows {

    private static final int INTERNAL = 12;
    private static final int C = 13;
    private static final int SQL = 14;
    private static final int PLPGSQL = 13_563;
    private static final float COST = 100;
    private static final float ROWS = 1000;

    private RoutineRows() {}

    static void read(SystemScan request) {
        var catalog = request.catalog();
        var oid = request.oid(1);
        var routines =
                oid != null
                        ? Stream.ofNullable(catalog.routine(oid)).toList()
                        : request.pins().get(2) instanceof String name
                                ? catalog.routines(name)
                                : catalog.routines();
        for (var routine : routines) {
            if (request.wants(1, routine.oid()) && request.wants(2, routine.name())) {
                add(request, routine);
            }
        }
    }

    private static void add(SystemScan request, Routine routine) {
        var catalog = request.catalog();
        var procedure = ProcedureCatalog.procedure(catalog, routine);
        var grants = catalog.grants(BuiltInObjects.CLASS_PROCEDURE, routine.oid(), 0);
        var defaults =
                routine.parameters().stream()
                        .map(Parameter::defaultText)
                        .filter(text -> text != null)
                        .collect(Collectors.joining(", "));
        float rows = routine.returnsSet() ? ROWS : 0;
        var cells =
                new SystemRowBuilder(30)
                        .oid(routine.oid())
                        .text(routine.name())
                        .oid(routine.namespace())
                        .oid(routine.owner())
                        .oid(language(routine))
                        .real(routine.cost().isEmpty() ? COST : Float.parseFloat(routine.cost()))
                        .real(routine.rows().isEmpty() ? rows : Float.parseFloat(routine.rows()))
                        .oid(procedure.variadic())
                        .oid(0)
                        .letter(routine.kind().letter())
                        .flag(routine.isSecurityDefiner())
                        .flag(routine.isLeakproof())
                        .flag(routine.isStrict())
                        .flag(routine.returnsSet())
                        .letter(routine.volatility().letter())
                        .letter(routine.parallel().letter())
                        .int2(procedure.argumentTypes().size())
                        .int2(procedure.defaults().size())
                        .oid(routine.returnType())
                        .oidVector(procedure.argumentTypes())
                        .oidArray(procedure.allTypes());
        if (procedure.modes().isEmpty()) {
            cells.nulls(1);
        } else {
            var modes =
                    procedure.modes().stream().map(mode -> String.valueOf(mode.letter())).toList();
            cells.value(SystemRowBuilder.array(Oids.INTERNAL_CHAR, modes, mode -> mode));
        }
        cells.textArray(procedure.names())
                .text(defaults.isEmpty() ? null : defaults)
                .nulls(1)
                .text(routine.isStandard() ? "" : routine.source())
                .text(routine.isInC() ? Routine.LIBRARY : null)
                .text(routine.isStandard() ? routine.source() : null)
                .textArray(RelationTables.options(settings(routine)))
                .value(AclItems.of(grants, catalog));
        request.add(cells);
    }

    private static int language(Routine routine) {
        return switch (routine.language()) {
            case "internal" -> INTERNAL;
            case "c" -> C;
            case "sql" -> SQL;
            default -> PLPGSQL;
        };
    }

    /// Earlier releases stored `search_path = ''` without quotes, of which pg_dump makes no valid
    /// SQL.
    private static Map<String, String> settings(Routine routine) {
        var settings = new LinkedHashMap<>(routine.settings());
        settings.replace("search_path", "", "\"\"");
        return settings;
    }
}
