package dev.mainstay.jepsen.torture;

/// Summarizes an exception in a few lines.
final class ErrorSummary {

    private static final int FRAMES = 6;

    private ErrorSummary() {}

    /// Describes an unexpected exception, with its top stack frames and its cause.
    static String of(Throwable e) {
        var text = new StringBuilder(e.toString());
        var frames = e.getStackTrace();
        for (var i = 0; i < Math.min(FRAMES, frames.length); i++) {
            text.append("\n    at ").append(frames[i]);
        }
        if (e.getCause() != null) {
            text.append("\n  because of ").append(e.getCause());
        }
        return text.toString();
    }
}
