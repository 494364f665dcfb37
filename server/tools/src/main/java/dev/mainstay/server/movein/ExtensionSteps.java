package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.SqlConnection.literal;

import dev.mainstay.sql.function.Extensions;
import java.util.ArrayList;
import java.util.List;

/// Adds to a dump what the extensions need that the target installs from files.
final class ExtensionSteps {

    private static final String CONFIG_TABLES =
            """
            SELECT nspname || '.' || relname, format('%I.%I', nspname, relname)
            FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
            WHERE relkind = 'r' AND c.oid IN (SELECT unnest(extconfig) FROM pg_extension) ORDER BY 1
            """;

    private ExtensionSteps() {}

    /// Asks for the source's versions, which pg_dump leaves open, so that the tables are the same.
    /// Then empties the tables that are copied, because the source also has the scripts' own rows.
    static List<SchemaStep> complete(SqlConnection source, List<SchemaStep> dumped) {
        var steps = new ArrayList<SchemaStep>();
        int end = 0;
        for (var step : dumped) {
            boolean isExtension = step.kind().equals("EXTENSION");
            steps.add(
                    isExtension
                                    && !Extensions.isBuiltIn(step.name())
                                    && !Extensions.BUNDLED.containsKey(step.name())
                            ? withVersion(source, step)
                            : step);
            end = isExtension ? steps.size() : end;
        }
        for (var table : source.rows(CONFIG_TABLES)) {
            var sql =
                    "SET LOCAL session_replication_role = replica; DELETE FROM ONLY "
                            + table.get(1)
                            + "; SET LOCAL session_replication_role = DEFAULT";
            steps.add(end++, new SchemaStep("TABLE", table.get(0), sql));
        }
        return steps;
    }

    private static SchemaStep withVersion(SqlConnection source, SchemaStep step) {
        var versions =
                source.column(
                        "SELECT extversion FROM pg_extension WHERE extname = "
                                + literal(step.name()));
        int end = step.sql().lastIndexOf(';');
        if (versions.isEmpty() || end < 0) {
            return step;
        }
        var sql = step.sql().substring(0, end) + " VERSION " + literal(versions.getFirst()) + ";";
        return new SchemaStep(step.kind(), step.name(), sql);
    }
}
