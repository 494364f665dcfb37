package dev.mainstay.statemachine.apply;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// The replicated setting that holds the group's format, on which rules of apply may depend.
public final class GroupFormat {
    public static final String SETTING = "format";

    private GroupFormat() {}

    /// Returns the number with which a stored format begins. Release 0.1 stored none.
    public static int parse(byte @Nullable [] value) {
        return value == null
                ? 1
                : Integer.parseInt(new String(value, StandardCharsets.US_ASCII).split(" ", 2)[0]);
    }
}
