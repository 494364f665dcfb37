package dev.mainstay.server.console;

/// A request that the console does not serve, with its HTTP status and a message for the user.
final class HttpRefusal extends Exception {
    private static final long serialVersionUID = 1;

    final int status;

    HttpRefusal(int status, String message) {
        super(message);
        this.status = status;
    }
}
