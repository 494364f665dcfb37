package dev.mainstay.sql.maintenance;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.SessionStmt.VacuumStmt;
import dev.mainstay.sql.error.SqlErrors;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The options of VACUUM and ANALYZE.
final class VacuumOptions {

    private static final String ONLY_DATABASE_STATS = "only_database_stats";
    private static final int PARALLEL_MAX = 1024;

    private static final Set<String> ON = Set.of("on", "true", "1");
    private static final Set<String> OFF = Set.of("off", "false", "0");

    private static final Set<String> SHARED =
            Set.of("verbose", "skip_locked", "buffer_usage_limit");

    private static final Set<String> OF_VACUUM =
            Set.of(
                    "analyze",
                    "freeze",
                    "full",
                    "disable_page_skipping",
                    "index_cleanup",
                    "process_main",
                    "process_toast",
                    "truncate",
                    "parallel",
                    "skip_database_stats",
                    ONLY_DATABASE_STATS);

    /// The options that PostgreSQL refuses beside ONLY_DATABASE_STATS.
    private static final Set<String> OF_TABLES =
            Set.of(
                    "analyze",
                    "freeze",
                    "full",
                    "disable_page_skipping",
                    "skip_locked",
                    "skip_database_stats");

    private VacuumOptions() {}

    /// Returns whether an option is named with any value but one that means false.
    static boolean isOn(VacuumStmt statement, String name) {
        return statement.options().stream()
                .anyMatch(option -> option.defname().equals(name) && !OFF.contains(value(option)));
    }

    /// Returns whether the statement asks for no table at all.
    static boolean isOnlyDatabaseStats(VacuumStmt statement) {
        return isOn(statement, ONLY_DATABASE_STATS);
    }

    /// Throws for an option or a value that PostgreSQL refuses.
    static void check(VacuumStmt statement) {
        for (var option : statement.options()) {
            var fault = fault(statement, option);
            if (fault != null) {
                throw SqlErrors.syntax(fault);
            }
        }
        if (statement.isVacuumcmd()
                && !isOn(statement, "analyze")
                && statement.rels().stream().anyMatch(table -> !table.vaCols().isEmpty())) {
            throw SqlErrors.notSupported(
                    "ANALYZE option must be specified when a column list is provided");
        }
        var conflict = conflict(statement);
        if (conflict != null && isOnlyDatabaseStats(statement)) {
            throw SqlErrors.notSupported(
                    "ONLY_DATABASE_STATS cannot be specified with " + conflict);
        }
    }

    private static String value(DefElem option) {
        var text = option.text();
        return text == null ? "on" : text.toLowerCase(Locale.ROOT);
    }

    private static @Nullable String fault(VacuumStmt statement, DefElem option) {
        var name = option.defname();
        if (!SHARED.contains(name) && !(statement.isVacuumcmd() && OF_VACUUM.contains(name))) {
            return "unrecognized %s option \"%s\""
                    .formatted(statement.isVacuumcmd() ? "VACUUM" : "ANALYZE", name);
        }
        var value = value(option);
        return switch (name) {
            case "parallel" -> parallelFault(option.text());
            case "buffer_usage_limit" ->
                    option.text() == null ? name + " requires a parameter" : null;
            default ->
                    ON.contains(value)
                                    || OFF.contains(value)
                                    || (name.equals("index_cleanup") && value.equals("auto"))
                            ? null
                            : name + " requires a Boolean value";
        };
    }

    private static @Nullable String parallelFault(@Nullable String workers) {
        if (workers == null) {
            return "parallel option requires a value between 0 and " + PARALLEL_MAX;
        }
        if (!workers.matches("-?[0-9]{1,9}")) {
            return "parallel requires an integer value";
        }
        int count = Integer.parseInt(workers);
        return count < 0 || count > PARALLEL_MAX
                ? "parallel workers for vacuum must be between 0 and " + PARALLEL_MAX
                : null;
    }

    /// Names the part of the statement that contradicts ONLY_DATABASE_STATS.
    private static @Nullable String conflict(VacuumStmt statement) {
        if (!statement.rels().isEmpty()) {
            return "a list of tables";
        }
        return OF_TABLES.stream().anyMatch(name -> isOn(statement, name))
                ? "other VACUUM options"
                : null;
    }
}
