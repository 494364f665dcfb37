package dev.mainstay.server.pgwire;

import java.io.IOException;
import java.io.Serial;

/// The client does not speak the protocol: nothing that follows can be understood, so the
/// connection ends without an answer, as PostgreSQL ends it.
class ProtocolViolation extends IOException {

    @Serial private static final long serialVersionUID = 1;

    ProtocolViolation(String message) {
        super(message);
    }
}
