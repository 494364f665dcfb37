package dev.mainstay.server.config;

/// An invalid configuration. The message has one line for each mistake, which names the key, the
/// value and the range.
public final class BadConfig extends Exception {

    private static final long serialVersionUID = 1;

    public BadConfig(String message) {
        super(message);
    }
}
