package dev.mainstay.server.cli.start;

/// A node refuses to start, for a reason that its operator can fix. The message is one line.
public final class StartRefused extends Exception {

    private static final long serialVersionUID = 1;

    public StartRefused(String message) {
        super(message);
    }
}
