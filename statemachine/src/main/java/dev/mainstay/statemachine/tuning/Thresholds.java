package dev.mainstay.statemachine.tuning;

/// The sizes at which another path takes over, such as spilling to a file or storing a value
/// outside its row. With `-Dmainstay.thresholds=tiny` all of them shrink, so that a test with a few
/// rows takes the paths of a large database.
///
/// A threshold chooses only how work is done, never its result. So a limit that users see is no
/// threshold, and neither is a rule of apply, on which all members must agree.
///
/// The simulator chooses the thresholds anew for each seed, so no static object may depend on one.
public final class Thresholds {

    /// The system property, whose only value is `tiny`.
    public static final String PROPERTY = "mainstay.thresholds";

    private static final boolean IS_TINY = isTiny(System.getProperty(PROPERTY, ""));

    private Thresholds() {}

    public static int of(int usual, int tiny) {
        return IS_TINY ? tiny : usual;
    }

    public static long of(long usual, long tiny) {
        return IS_TINY ? tiny : usual;
    }

    /// Returns the least size of a task's next batch, which is usually 0. Tiny batches grow with
    /// the bytes that the task has done, or a test with megabytes would need thousands of them.
    public static int leastBatchBytes(long doneBytes) {
        return areTiny() ? (int) Math.min(doneBytes / 8, 256 << 10) : 0;
    }

    public static boolean areTiny() {
        return IS_TINY;
    }

    private static boolean isTiny(String value) {
        if (!value.isEmpty() && !value.equals("tiny")) {
            throw new IllegalArgumentException(PROPERTY + " can only be \"tiny\", not " + value);
        }
        return !value.isEmpty();
    }
}
