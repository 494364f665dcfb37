package dev.mainstay.sql.plan.explain;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.BooleanOption;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The options of EXPLAIN.
///
/// @param flags the Boolean options that were written
public record ExplainOptions(Map<String, Boolean> flags, Format format) {

    public enum Format {
        TEXT,
        JSON,
        YAML,
        XML
    }

    public static final ExplainOptions DEFAULT = new ExplainOptions(Map.of(), Format.TEXT);

    /// The flag that SERIALIZE BINARY sets.
    private static final String BINARY = "serialize binary";

    private static final Set<String> FLAGS =
            Set.of(
                    "analyze",
                    "verbose",
                    "costs",
                    "settings",
                    "buffers",
                    "wal",
                    "timing",
                    "summary",
                    "generic_plan",
                    "memory");

    /// Applies one option of `EXPLAIN (…)`; `value` is null if none is given.
    public ExplainOptions with(String name, @Nullable String value) {
        if (name.equals("format")) {
            return new ExplainOptions(flags, format(value));
        }
        if (name.equals("serialize")) {
            var form = value == null ? "text" : value;
            if (!List.of("text", "binary", "none", "off").contains(form)) {
                throw SqlErrors.invalidParameter(
                        "unrecognized value for EXPLAIN option \"serialize\": \"" + form + "\"");
            }
            return with(name, form.equals("text") || form.equals("binary"))
                    .with(BINARY, form.equals("binary"));
        }
        if (!FLAGS.contains(name)) {
            throw SqlErrors.syntax("unrecognized EXPLAIN option \"" + name + "\"");
        }
        return with(name, BooleanOption.isOn(name, value));
    }

    private ExplainOptions with(String name, boolean isOn) {
        var more = new HashMap<>(flags);
        more.put(name, isOn);
        return new ExplainOptions(Map.copyOf(more), format);
    }

    /// Refuses the options that do not fit together, or that are not supported.
    public void check() {
        if (isGeneric() && isAnalyze()) {
            throw SqlErrors.invalidParameter(
                    "EXPLAIN options ANALYZE and GENERIC_PLAN cannot be used together");
        }
        if (flags.getOrDefault("memory", false)) {
            throw SqlException.unsupported("the EXPLAIN option MEMORY");
        }
        for (var name : List.of("wal", "timing", "serialize")) {
            if (flags.getOrDefault(name, false) && !isAnalyze()) {
                throw SqlErrors.invalidParameter(
                        "EXPLAIN option " + name.toUpperCase(Locale.ROOT) + " requires ANALYZE");
            }
        }
    }

    public boolean isAnalyze() {
        return flags.getOrDefault("analyze", false);
    }

    public boolean isGeneric() {
        return flags.getOrDefault("generic_plan", false);
    }

    public boolean isSerialized() {
        return flags.getOrDefault("serialize", false);
    }

    public boolean isBinary() {
        return flags.getOrDefault(BINARY, false);
    }

    boolean isVerbose() {
        return flags.getOrDefault("verbose", false);
    }

    boolean hasCosts() {
        return flags.getOrDefault("costs", true);
    }

    public boolean hasSettings() {
        return flags.getOrDefault("settings", false);
    }

    boolean hasBuffers() {
        return flags.getOrDefault("buffers", false);
    }

    boolean hasWal() {
        return flags.getOrDefault("wal", false);
    }

    boolean hasTiming() {
        return flags.getOrDefault("timing", true);
    }

    boolean hasSummary() {
        return flags.getOrDefault("summary", isAnalyze());
    }

    private static Format format(@Nullable String value) {
        if (value == null) {
            throw SqlErrors.syntax("format requires a parameter");
        }
        for (var format : Format.values()) {
            if (format.name().toLowerCase(Locale.ROOT).equals(value)) {
                return format;
            }
        }
        throw SqlErrors.invalidParameter(
                "unrecognized value for EXPLAIN option \"format\": \"" + value + "\"");
    }
}
