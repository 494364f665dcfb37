package dev.mainstay.consensus;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/// Thrown when this member cannot start. The message is the last line that the operator sees before
/// the process exits.
public final class CannotStartException extends Exception {

    @Serial private static final long serialVersionUID = 1;

    /// The advice that ends a message about lost data.
    public static final String REPLACE = "replace this member (mainstay cluster replace)";

    public CannotStartException(String message) {
        super(message);
    }

    public CannotStartException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
