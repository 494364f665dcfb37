package dev.mainstay.statemachine.mvcc;

import java.io.Serial;

/// Thrown when stored or transmitted bytes cannot be decoded.
public final class MalformedBytesException extends RuntimeException {

    @Serial private static final long serialVersionUID = 1;

    private final int offset;

    public MalformedBytesException(int offset, String what) {
        super(what + " at offset " + offset);
        this.offset = offset;
    }

    /// Returns the offset of the error, from 0.
    public int offset() {
        return offset;
    }
}
