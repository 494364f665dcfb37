package dev.mainstay.sql.setting;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A configuration parameter as `pg_settings` describes it. Values are strings in its base unit: a
/// `work_mem` of 4 MB is `4096`.
///
/// @param unit such as `kB`, `8kB` or `ms`, or null
/// @param choices the values of an enum, in order
/// @param initial the value in a session that has not set it
public record Setting(
        String name,
        Kind kind,
        @Nullable String unit,
        Context context,
        double min,
        double max,
        List<String> choices,
        String initial,
        String boot,
        String category,
        String description,
        @Nullable String extra) {

    public enum Kind {
        BOOL,
        INTEGER,
        REAL,
        STRING,
        ENUM
    }

    /// Who may change a setting, and when: PostgreSQL's `GucContext`.
    public enum Context {
        INTERNAL("internal"),
        POSTMASTER("postmaster"),
        SIGHUP("sighup"),
        SUPERUSER_BACKEND("superuser-backend"),
        BACKEND("backend"),
        SUPERUSER("superuser"),
        USER("user");

        private final String label;

        Context(String label) {
            this.label = label;
        }

        /// Returns the text of `pg_settings.context`.
        public String label() {
            return label;
        }

        static Context of(String label) {
            for (var context : values()) {
                if (context.label.equals(label)) {
                    return context;
                }
            }
            throw new IllegalArgumentException(label);
        }
    }

    /// Returns whether ALTER SYSTEM can set this parameter.
    public boolean isSetByAlterSystem() {
        return switch (context) {
            case USER, SUPERUSER -> !isOfOneSession();
            case SIGHUP, POSTMASTER, SUPERUSER_BACKEND ->
                    SettingList.CLUSTER_WIDE.contains(name)
                            || (context == Context.SIGHUP && name.startsWith("ha."));
            case INTERNAL, BACKEND -> false;
        };
    }

    /// Returns whether the setting is a state of one session or transaction, which has no default.
    public boolean isOfOneSession() {
        return switch (name) {
            case "role", "seed", "session_authorization" -> true;
            case "transaction_deferrable", "transaction_isolation", "transaction_read_only" -> true;
            default -> false;
        };
    }

    /// Returns true if the value is a list of identifiers, which are quoted where necessary.
    boolean isNameList() {
        return switch (name) {
            case "search_path", "temp_tablespaces", "local_preload_libraries" -> true;
            default -> false;
        };
    }

    /// Joins the arguments of SET into one value.
    public String join(List<String> values) {
        return String.join(
                ", ", isNameList() ? values.stream().map(NameList::quote).toList() : values);
    }

    /// Whether SET takes several arguments.
    boolean isList() {
        return isNameList()
                || name.equals("DateStyle")
                || name.endsWith("_preload_libraries")
                || name.startsWith("plpgsql.extra_")
                || name.equals("restrict_nonsystem_relation_kind")
                || name.equals("wal_consistency_checking");
    }

    /// Formats a value as SHOW does, in the largest unit that fits.
    public String show(String value) {
        if (unit == null || kind == Kind.STRING) {
            return value;
        }
        return kind == Kind.INTEGER
                ? SettingUnits.show(Long.parseLong(value), unit)
                : SettingUnits.show(Double.parseDouble(value), unit);
    }
}
