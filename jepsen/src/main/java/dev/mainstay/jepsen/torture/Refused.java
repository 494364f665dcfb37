package dev.mainstay.jepsen.torture;

/// Thrown if the requested run is impossible. The message says why, in one line.
final class Refused extends Exception {

    private static final long serialVersionUID = 1;

    private final boolean isUsage;

    private Refused(String message, boolean isUsage) {
        super(message);
        this.isUsage = isUsage;
    }

    /// Creates the error for an invalid command line.
    static Refused usage(String message) {
        return new Refused(message, true);
    }

    /// Creates the error for a run that this machine or cluster cannot perform.
    static Refused here(String message) {
        return new Refused(message, false);
    }

    boolean isUsage() {
        return isUsage;
    }
}
