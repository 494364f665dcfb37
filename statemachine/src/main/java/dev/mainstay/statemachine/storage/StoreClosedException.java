package dev.mainstay.statemachine.storage;

import java.io.Serial;

/// Thrown when a closed store or snapshot is used, for example after a checkpoint has replaced it.
public final class StoreClosedException extends IllegalStateException {

    @Serial private static final long serialVersionUID = 1;

    public StoreClosedException(String message) {
        super(message);
    }
}
