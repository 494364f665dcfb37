package dev.mainstay.sql.type;

import dev.mainstay.sql.error.StatementErrors;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Reads a Boolean option of a statement. An option without a value is on.
public final class BooleanOption {

    private BooleanOption() {}

    public static boolean isOn(String name, @Nullable String value) {
        return switch (value == null ? "on" : value.toLowerCase(Locale.ROOT)) {
            case "on", "true", "1" -> true;
            case "off", "false", "0" -> false;
            default -> throw StatementErrors.needsBoolean(name);
        };
    }
}
