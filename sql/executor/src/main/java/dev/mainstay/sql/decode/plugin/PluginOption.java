package dev.mainstay.sql.decode.plugin;

import dev.mainstay.sql.error.StatementErrors;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// An option of an output plugin or of a replication command.
///
/// @param value null if the option is only named
public record PluginOption(String name, @Nullable String value) {

    /// Returns the value as PostgreSQL's `defGetBoolean` reads it.
    public boolean isOn() {
        return switch (value == null ? "on" : value.toLowerCase(Locale.ROOT)) {
            case "true", "on" -> true;
            case "false", "off" -> false;
            default -> throw StatementErrors.needsBoolean(name);
        };
    }

    public String text() {
        if (value == null) {
            throw StatementErrors.needsParameter(name);
        }
        return value;
    }
}
