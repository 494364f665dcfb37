package dev.mainstay.server.kv;

import java.io.Serial;

/// Thrown to fail a request with an [EtcdError]. The service catches it and responds. It has no
/// stack trace, because it does not indicate a bug.
final class Rejection extends Exception {

    @Serial private static final long serialVersionUID = 1;

    private final EtcdError error;

    Rejection(EtcdError error) {
        super(error.name(), null, false, false);
        this.error = error;
    }

    EtcdError error() {
        return error;
    }
}
