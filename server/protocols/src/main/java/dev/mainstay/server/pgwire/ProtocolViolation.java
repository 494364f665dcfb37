package dev.mainstay.server.pgwire;

import java.io.IOException;
import java.io.Serial;

/// The client has broken the protocol so that nothing further can be understood. The connection
/// ends without a response, as in PostgreSQL.
class ProtocolViolation extends IOException {

    @Serial private static final long serialVersionUID = 1;

    ProtocolViolation(String message) {
        super(message);
    }
}
