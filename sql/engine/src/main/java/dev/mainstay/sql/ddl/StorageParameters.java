package dev.mainstay.sql.ddl;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.kind.RelationKind;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The options of `WITH (…)` and `SET (…)`, by the kind of object that takes them. Names and values
/// are checked as PostgreSQL checks them, also where they have no effect here: a dump repeats them,
/// and PostgreSQL would not restore an object with a wrong one.
public enum StorageParameters {
    TABLE,
    /// The options with the prefix `toast.`. They are checked and discarded, as for a PostgreSQL
    /// table that has no TOAST table.
    TOAST,
    /// A btree.
    INDEX,
    HASH_INDEX,
    GIST_INDEX,
    GIN_INDEX,
    BRIN_INDEX,
    HNSW_INDEX,
    IVFFLAT_INDEX,
    /// The options of the operator classes that PostgreSQL stores as signatures.
    SIGNATURE,
    /// The options of BRIN's `bloom` classes.
    BLOOM,
    /// The options of BRIN's `minmax_multi` classes.
    MINMAX_MULTI,
    VIEW,
    COLUMN;

    private static final Pattern DECIMAL =
            Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d+)([eE][+-]?\\d+)?");
    private static final Pattern HEX_OR_OCTAL =
            Pattern.compile("[+-]?0([xX]\\p{XDigit}{1,15}|[0-7]{1,20})");
    private static final Pattern TRUE = Pattern.compile("(?i)t|tr|tru|true|y|ye|yes|on|1");
    private static final Pattern FALSE = Pattern.compile("(?i)f|fa|fal|fals|false|n|no|of|off|0");

    private sealed interface Values {}

    private record BooleanValue() implements Values {}

    private record IntegerValue(int min, int max) implements Values {}

    private record RealValue(double min, double max) implements Values {}

    private record Choice(String shown, String words) implements Values {}

    /// Returns the parameters that a table, view or materialized view accepts.
    public static StorageParameters ofRelation(RelationKind kind) {
        return kind == RelationKind.VIEW ? VIEW : TABLE;
    }

    public static StorageParameters ofIndex(IndexMethod method) {
        return switch (method) {
            case BTREE -> INDEX;
            case HASH, SPGIST -> HASH_INDEX;
            case GIST -> GIST_INDEX;
            case GIN -> GIN_INDEX;
            case BRIN -> BRIN_INDEX;
            case HNSW -> HNSW_INDEX;
            case IVFFLAT -> IVFFLAT_INDEX;
        };
    }

    /// Returns the checked options of a new object.
    public Map<String, String> read(List<DefElem> given) {
        var options = given.stream().filter(option -> !isWithoutOids(option)).toList();
        return change(Map.of(), options, false);
    }

    /// Returns the options after `SET (…)` or `RESET (…)`.
    public Map<String, String> change(
            Map<String, String> known, List<DefElem> given, boolean isReset) {
        var changed = new LinkedHashMap<>(known);
        var seen = new HashSet<String>();
        for (var option : given) {
            var prefix = option.defnamespace();
            var name = prefix == null ? option.defname() : prefix + "." + option.defname();
            changed.remove(name);
            if (isReset) {
                if (option.arg() != null) {
                    throw SqlErrors.syntax("RESET must not include values for parameters");
                }
                continue;
            }
            if (prefix != null && !(this == TABLE && prefix.equals("toast"))) {
                throw SqlErrors.invalidParameter(
                        "unrecognized parameter namespace \"" + prefix + "\"");
            }
            if (!seen.add(name)) {
                throw repeated(option.defname());
            }
            var value = text(option);
            (prefix == null ? this : TOAST).check(option.defname(), value);
            if (prefix == null) {
                changed.put(name, value);
            }
        }
        return changed;
    }

    public static SqlException repeated(String name) {
        return SqlErrors.invalidParameter("parameter \"" + name + "\" specified more than once");
    }

    private static String text(DefElem option) {
        var text = option.text();
        return text == null ? "true" : text;
    }

    /// Dumps of old PostgreSQL versions say `WITH (oids = false)`.
    private static boolean isWithoutOids(DefElem option) {
        if (option.defnamespace() != null || !option.defname().equals("oids")) {
            return false;
        }
        if (TRUE.matcher(text(option)).matches()) {
            throw SqlErrors.notSupported("tables declared WITH OIDS are not supported");
        }
        return FALSE.matcher(text(option)).matches();
    }

    private void check(String name, String value) {
        switch (valuesOf(name)) {
            case null ->
                    throw SqlErrors.invalidParameter("unrecognized parameter \"" + name + "\"");
            case BooleanValue _ -> {
                if (!TRUE.matcher(value).matches() && !FALSE.matcher(value).matches()) {
                    throw wrong("boolean", name, value);
                }
            }
            case IntegerValue(int min, int max) -> {
                double number = integer(name, value);
                if (number < min || number > max) {
                    throw outside(name, value, Integer.toString(min), Integer.toString(max));
                }
            }
            case RealValue(double min, double max) -> {
                double number = number("floating point", name, value);
                if (number < min || number > max) {
                    throw outside(
                            name,
                            value,
                            String.format(Locale.ROOT, "%f", min),
                            String.format(Locale.ROOT, "%f", max));
                }
            }
            case Choice(var shown, var words) -> {
                if (!value.toLowerCase(Locale.ROOT).matches(words)) {
                    throw wrong("enum", name, value).withDetail("Valid values are " + shown + ".");
                }
            }
        }
    }

    /// Returns the values that an option accepts, or null if this kind of object lacks the option.
    private @Nullable Values valuesOf(String name) {
        return switch (this) {
            case TABLE ->
                    switch (name) {
                        case "fillfactor" -> new IntegerValue(10, 100);
                        case "toast_tuple_target" -> new IntegerValue(128, 8160);
                        case "parallel_workers" -> new IntegerValue(0, 1024);
                        case "user_catalog_table" -> new BooleanValue();
                        case "autovacuum_analyze_threshold" ->
                                new IntegerValue(0, Integer.MAX_VALUE);
                        case "autovacuum_analyze_scale_factor" -> new RealValue(0, 100);
                        default -> ofVacuum(name);
                    };
            case TOAST -> ofVacuum(name);
            case INDEX ->
                    switch (name) {
                        case "fillfactor" -> new IntegerValue(10, 100);
                        case "deduplicate_items" -> new BooleanValue();
                        case "vacuum_cleanup_index_scale_factor" -> new RealValue(0, 1e10);
                        default -> null;
                    };
            case HASH_INDEX -> name.equals("fillfactor") ? new IntegerValue(10, 100) : null;
            case GIST_INDEX ->
                    name.equals("buffering")
                            ? new Choice("\"on\", \"off\", and \"auto\"", "auto|on|off")
                            : HASH_INDEX.valuesOf(name);
            case GIN_INDEX ->
                    switch (name) {
                        case "fastupdate" -> new BooleanValue();
                        case "gin_pending_list_limit" -> new IntegerValue(64, Integer.MAX_VALUE);
                        default -> null;
                    };
            case BRIN_INDEX ->
                    switch (name) {
                        case "autosummarize" -> new BooleanValue();
                        case "pages_per_range" -> new IntegerValue(1, 131_072);
                        default -> null;
                    };
            case HNSW_INDEX ->
                    switch (name) {
                        case "m" -> new IntegerValue(2, 100);
                        case "ef_construction" -> new IntegerValue(4, 1000);
                        default -> null;
                    };
            case IVFFLAT_INDEX -> name.equals("lists") ? new IntegerValue(1, 32_768) : null;
            case SIGNATURE -> name.equals("siglen") ? new IntegerValue(1, 2024) : null;
            case BLOOM ->
                    switch (name) {
                        case "n_distinct_per_range" -> new RealValue(-1, Integer.MAX_VALUE);
                        case "false_positive_rate" -> new RealValue(0.0001, 0.25);
                        default -> null;
                    };
            case MINMAX_MULTI -> name.equals("values_per_range") ? new IntegerValue(8, 256) : null;
            case VIEW ->
                    switch (name) {
                        case "security_barrier", "security_invoker" -> new BooleanValue();
                        case "check_option" ->
                                new Choice("\"local\" and \"cascaded\"", "local|cascaded");
                        default -> null;
                    };
            case COLUMN ->
                    switch (name) {
                        case "n_distinct", "n_distinct_inherited" ->
                                new RealValue(-1, Double.MAX_VALUE);
                        default -> null;
                    };
        };
    }

    private static @Nullable Values ofVacuum(String name) {
        return switch (name) {
            case "autovacuum_enabled", "vacuum_truncate" -> new BooleanValue();
            case "vacuum_index_cleanup" ->
                    new Choice(
                            "\"on\", \"off\", and \"auto\"", "auto|on|off|true|false|yes|no|1|0");
            case "autovacuum_vacuum_threshold" -> new IntegerValue(0, Integer.MAX_VALUE);
            case "autovacuum_vacuum_insert_threshold", "log_autovacuum_min_duration" ->
                    new IntegerValue(-1, Integer.MAX_VALUE);
            case "autovacuum_vacuum_cost_limit" -> new IntegerValue(1, 10_000);
            case "autovacuum_freeze_min_age", "autovacuum_multixact_freeze_min_age" ->
                    new IntegerValue(0, 1_000_000_000);
            case "autovacuum_freeze_max_age" -> new IntegerValue(100_000, 2_000_000_000);
            case "autovacuum_multixact_freeze_max_age" -> new IntegerValue(10_000, 2_000_000_000);
            case "autovacuum_freeze_table_age", "autovacuum_multixact_freeze_table_age" ->
                    new IntegerValue(0, 2_000_000_000);
            case "autovacuum_vacuum_cost_delay",
                    "autovacuum_vacuum_scale_factor",
                    "autovacuum_vacuum_insert_scale_factor" ->
                    new RealValue(0, 100);
            default -> null;
        };
    }

    /// Parses the value of an option that takes an integer.
    public static double integer(String name, String value) {
        return HEX_OR_OCTAL.matcher(value.strip()).matches()
                ? Long.decode(value.strip()).doubleValue()
                : Math.rint(number("integer", name, value));
    }

    private static double number(String type, String name, String value) {
        if (!DECIMAL.matcher(value.strip()).matches()) {
            throw wrong(type, name, value);
        }
        return Double.parseDouble(value);
    }

    private static SqlException wrong(String type, String name, String value) {
        return SqlErrors.invalidParameter(
                "invalid value for %s option \"%s\": %s".formatted(type, name, value));
    }

    private static SqlException outside(String name, String value, String min, String max) {
        return SqlErrors.invalidParameter(
                        "value %s out of bounds for option \"%s\"".formatted(value, name))
                .withDetail("Valid values are between \"%s\" and \"%s\".".formatted(min, max));
    }
}
