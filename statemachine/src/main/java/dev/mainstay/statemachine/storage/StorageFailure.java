package dev.mainstay.statemachine.storage;

import java.io.Serial;

/// Thrown when the disk fails or returns corrupt data. The node must stop, because a failed write
/// is never retried.
public final class StorageFailure extends RuntimeException {

    @Serial private static final long serialVersionUID = 1;

    public StorageFailure(String message, Throwable cause) {
        super(message, cause);
    }

    public StorageFailure(String message) {
        super(message);
    }
}
