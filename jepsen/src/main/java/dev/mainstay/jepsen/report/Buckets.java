package dev.mainstay.jepsen.report;

/// Divides a run into equal time buckets of one second, or longer for a long run. Immutable.
///
/// @param seconds the length of a bucket
record Buckets(int count, double seconds) {

    private static final int COUNT_MAX = 600;

    static Buckets of(double lengthSeconds) {
        double seconds = Math.max(1, Math.ceil(lengthSeconds / COUNT_MAX));
        return new Buckets((int) Math.floor(lengthSeconds / seconds) + 1, seconds);
    }

    int of(CallTable calls, int call) {
        return Math.clamp((int) (calls.seconds(call) / seconds), 0, count - 1);
    }

    double middle(int bucket) {
        return (bucket + 0.5) * seconds;
    }

    String per() {
        return seconds == 1 ? "each second" : "each %d seconds".formatted((long) seconds);
    }
}
