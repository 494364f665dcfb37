package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// GET DIAGNOSTICS.
final class DiagnosticsStep extends RoutineStep {

    /// @param name for example `row_count`
    record Item(AssignmentTarget target, String name) {}

    private final boolean isStacked;
    private final List<Item> items;

    DiagnosticsStep(boolean isStacked, List<Item> items, int line) {
        super(line);
        this.isStacked = isStacked;
        this.items = items;
    }

    @Override
    String title() {
        return isStacked ? "GET STACKED DIAGNOSTICS" : "GET DIAGNOSTICS";
    }

    @Override
    ControlFlow run(Frame frame) {
        if (isStacked && frame.handled == null) {
            throw new SqlException(
                    SqlState.STACKED_DIAGNOSTICS_ACCESSED_WITHOUT_ACTIVE_HANDLER,
                    "GET STACKED DIAGNOSTICS cannot be used outside an exception handler");
        }
        for (var item : items) {
            var name = item.name.toLowerCase(Locale.ROOT);
            if (name.equals("row_count")) {
                item.target.set(frame, frame.rowCount, Oids.INT8);
            } else if (name.equals("pg_routine_oid")) {
                item.target.set(frame, Integer.toUnsignedLong(frame.code.oid()), Oids.OID);
            } else if (name.equals("pg_context")) {
                item.target.set(frame, frame.host.calls().context(), Oids.TEXT);
            } else if (frame.handled != null) {
                var text = stacked(name, frame.handled);
                item.target.set(frame, text == null ? "" : text, Oids.TEXT);
            }
        }
        return ControlFlow.NEXT;
    }

    /// Returns true if GET [STACKED] DIAGNOSTICS has an item of this name.
    static boolean isKnown(boolean isStacked, String name) {
        return isStacked
                ? switch (name.toLowerCase(Locale.ROOT)) {
                    case "returned_sqlstate",
                            "message_text",
                            "pg_exception_detail",
                            "pg_exception_hint",
                            "pg_exception_context",
                            "column_name",
                            "constraint_name",
                            "pg_datatype_name",
                            "table_name",
                            "schema_name" ->
                            true;
                    default -> false;
                }
                : List.of("row_count", "pg_context", "pg_routine_oid")
                        .contains(name.toLowerCase(Locale.ROOT));
    }

    private static @Nullable String stacked(String name, SqlException error) {
        var fields = error.fields();
        return switch (name) {
            case "returned_sqlstate" -> error.code();
            case "message_text" -> error.getMessage();
            case "pg_exception_detail" -> fields.detail();
            case "pg_exception_hint" -> fields.hint();
            case "pg_exception_context" -> fields.where();
            case "column_name" -> fields.column();
            case "constraint_name" -> fields.constraint();
            case "pg_datatype_name" -> fields.dataType();
            case "table_name" -> fields.table();
            default -> fields.schema();
        };
    }
}
