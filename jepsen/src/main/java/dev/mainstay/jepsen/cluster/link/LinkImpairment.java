package dev.mainstay.jepsen.cluster.link;

/// The impairment of one directed link.
///
/// @param isRefused whether the link has no connections, and refuses new ones
/// @param jitterNanos added to the delay, uniformly distributed from zero
/// @param lossPercent the share of frames or stream chunks that is lost
record LinkImpairment(
        boolean isCut, boolean isRefused, long delayNanos, long jitterNanos, int lossPercent) {

    static final LinkImpairment NONE = new LinkImpairment(false, false, 0, 0, 0);

    LinkImpairment {
        if (delayNanos < 0 || jitterNanos < 0 || lossPercent < 0 || lossPercent > 100) {
            throw new IllegalArgumentException(
                    "delay %d ns, jitter %d ns, loss %d %%"
                            .formatted(delayNanos, jitterNanos, lossPercent));
        }
    }

    boolean isNone() {
        return !isCut && !isRefused && delayNanos == 0 && jitterNanos == 0 && lossPercent == 0;
    }

    LinkImpairment cut() {
        return new LinkImpairment(true, isRefused, delayNanos, jitterNanos, lossPercent);
    }

    LinkImpairment refused() {
        return new LinkImpairment(isCut, true, delayNanos, jitterNanos, lossPercent);
    }

    LinkImpairment delayed(long nanos, long jitter) {
        return new LinkImpairment(isCut, isRefused, nanos, jitter, lossPercent);
    }

    LinkImpairment losing(int percent) {
        return new LinkImpairment(isCut, isRefused, delayNanos, jitterNanos, percent);
    }
}
