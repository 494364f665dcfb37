package dev.mainstay.server.cli.terminal;

/// A command could not do what was asked; the message is one line for the user.
public final class CommandFailure extends Exception {

    private static final long serialVersionUID = 1;

    public CommandFailure(String message) {
        super(message);
    }
}
