package dev.mainstay.sql.plan.explain;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The options of EXPLAIN.
///
/// @param hasSummary null if not given; it then follows `isAnalyze`
public record ExplainOptions(
        boolean isAnalyze,
        boolean isVerbose,
        boolean hasCosts,
        boolean hasTiming,
        @Nullable Boolean hasSummary,
        boolean isJson) {

    public static final ExplainOptions DEFAULT =
            new ExplainOptions(false, false, true, true, null, false);

    /// Applies one option of `EXPLAIN (…)`; `value` is null if none is given.
    public ExplainOptions with(String name, @Nullable String value) {
        return switch (name) {
            case "analyze" ->
                    new ExplainOptions(
                            isOn(name, value), isVerbose, hasCosts, hasTiming, hasSummary, isJson);
            case "verbose" ->
                    new ExplainOptions(
                            isAnalyze, isOn(name, value), hasCosts, hasTiming, hasSummary, isJson);
            case "costs" ->
                    new ExplainOptions(
                            isAnalyze, isVerbose, isOn(name, value), hasTiming, hasSummary, isJson);
            case "timing" ->
                    new ExplainOptions(
                            isAnalyze, isVerbose, hasCosts, isOn(name, value), hasSummary, isJson);
            case "summary" ->
                    new ExplainOptions(
                            isAnalyze, isVerbose, hasCosts, hasTiming, isOn(name, value), isJson);
            case "format" ->
                    new ExplainOptions(
                            isAnalyze, isVerbose, hasCosts, hasTiming, hasSummary, isJson(value));
            case "buffers", "wal", "settings" -> nothing(name, value);
            default ->
                    throw new SqlException(
                            SqlState.SYNTAX_ERROR, "unrecognized EXPLAIN option \"" + name + "\"");
        };
    }

    /// Accepts BUFFERS and WAL without effect: their counters would be zero, which PostgreSQL does
    /// not print either. Refuses SETTINGS.
    private ExplainOptions nothing(String name, @Nullable String value) {
        if (isOn(name, value) && name.equals("settings")) {
            throw SqlException.unsupported("EXPLAIN (SETTINGS)");
        }
        return this;
    }

    private static boolean isOn(String name, @Nullable String value) {
        return switch (value == null ? "on" : value.toLowerCase(Locale.ROOT)) {
            case "on", "true", "1" -> true;
            case "off", "false", "0" -> false;
            default ->
                    throw new SqlException(
                            SqlState.SYNTAX_ERROR, name + " requires a Boolean value");
        };
    }

    private static boolean isJson(@Nullable String value) {
        return switch (value == null ? "" : value) {
            case "text" -> false;
            case "json" -> true;
            case "xml", "yaml" ->
                    throw SqlException.unsupported(
                            "EXPLAIN (FORMAT "
                                    + String.valueOf(value).toUpperCase(Locale.ROOT)
                                    + ")");
            default ->
                    throw new SqlException(
                            SqlState.INVALID_PARAMETER_VALUE,
                            "unrecognized value for EXPLAIN option \"format\": \"" + value + "\"");
        };
    }
}
