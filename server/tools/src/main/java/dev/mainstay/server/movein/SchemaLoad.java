package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.SqlConnection.literal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Creates the source's objects on the target, within the caller's transaction, and reports each
/// that the target refuses. A check rolls the transaction back, and a move commits it, so the two
/// cannot disagree.
final class SchemaLoad {
    private static final String UNSUPPORTED = "0A000";

    /// The SQLSTATEs for an unknown table, object, function and schema.
    private static final Set<String> UNDEFINED = Set.of("42P01", "42704", "42883", "3F000");

    private static final Pattern WORD = Pattern.compile("[^\\s\".(),\\[\\]]+");

    /// The built-in types of the columns, which a table can have even if no value can be stored.
    private static final String COLUMN_TYPES =
            """
            WITH RECURSIVE used (name, type) AS (
                SELECT nspname || '.' || relname || '.' || attname, atttypid
                FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
                    JOIN pg_namespace n ON n.oid = relnamespace
                WHERE c.oid >= 16384 AND relkind IN ('r', 'm', 'c') AND attnum > 0
                    AND NOT attisdropped
                UNION ALL
                SELECT name, CASE typtype WHEN 'd' THEN typbasetype ELSE typelem END
                FROM used JOIN pg_type t ON t.oid = type WHERE typtype = 'd' OR typcategory = 'A')
            SELECT name, format_type(type, NULL) FROM used JOIN pg_type t ON t.oid = type
            WHERE t.oid < 16384 AND typtype <> 'd' AND typcategory <> 'A' ORDER BY 1
            """;

    private final SqlConnection target;
    private final Findings findings;

    /// For each object that was not created, by the last word of its name: whether it is absent by
    /// the operator's choice.
    private final Map<String, Boolean> absent = new HashMap<>();

    private final List<String> untried = new ArrayList<>();
    private final List<SchemaStep> routines = new ArrayList<>();

    SchemaLoad(SqlConnection target, Findings findings) {
        this.target = target;
        this.findings = findings;
    }

    void run(List<SchemaStep> steps, Set<String> leftOut) {
        target.execute("SET LOCAL check_function_bodies = off");
        for (var step : steps) {
            if (leftOut.contains(step.name())) {
                findings.note(step.toString(), "left out");
                absent.put(word(step), true);
            } else {
                create(step);
            }
        }
        if (!untried.isEmpty()) {
            findings.error(
                    "not tried", String.join(", ", untried) + ": they need the objects above");
        }
        routines.forEach(this::checkBody);
        checkColumnTypes();
    }

    private void create(SchemaStep step) {
        var failure = target.attempt(step.sql(), true);
        if (failure == null) {
            if (step.sql().matches("(?s)CREATE (FUNCTION|PROCEDURE) .*")) {
                routines.add(step);
            }
            return;
        }
        var cause = absentObjectIn(failure);
        // A table's rows are never left out unless the operator has named the table.
        boolean isLeftOut = cause.orElse(false) && !step.kind().equals("TABLE");
        if (isLeftOut) {
            findings.warning(step.toString(), "left out too: " + failure.reason());
        } else if (cause.isPresent() && !cause.get()) {
            untried.add(step.toString());
        } else {
            findings.error(step.toString(), failure.reason());
        }
        if (step.sql().startsWith("CREATE") || step.kind().equals("CONSTRAINT")) {
            absent.putIfAbsent(word(step), isLeftOut);
        }
    }

    /// Returns the entry of [#absent] for the object that an error misses, if there is one.
    private Optional<Boolean> absentObjectIn(MoveInFailure failure) {
        if (!UNDEFINED.contains(failure.sqlState())) {
            return Optional.empty();
        }
        return WORD.matcher(failure.reason())
                .results()
                .flatMap(word -> Optional.ofNullable(absent.get(word.group())).stream())
                .findFirst();
    }

    private static String word(SchemaStep step) {
        return step.name().replaceAll("\\(.*", "").replaceAll(".*[. ]", "");
    }

    /// Compiles a body, now that all objects exist. The body may be broken on the source too.
    private void checkBody(SchemaStep routine) {
        var failure =
                target.attempt(
                        "SET LOCAL check_function_bodies = on; SET LOCAL search_path = public; "
                                + routine.sql().replaceFirst("CREATE", "CREATE OR REPLACE"),
                        false);
        if (failure != null) {
            findings.warning(routine.toString(), "a call may fail: " + failure.reason());
        }
    }

    private void checkColumnTypes() {
        var refusals = new HashMap<String, Optional<MoveInFailure>>();
        for (var row : target.rows(COLUMN_TYPES)) {
            refusals.computeIfAbsent(row.get(1), this::readValue)
                    .filter(failure -> failure.sqlState().equals(UNSUPPORTED))
                    .ifPresent(failure ->
                            findings.error("column " + row.getFirst(), failure.reason()));
        }
    }

    private Optional<MoveInFailure> readValue(String type) {
        return Optional.ofNullable(target.attempt("SELECT " + literal("0") + "::" + type, false));
    }
}
