package dev.mainstay.client;

import dev.mainstay.client.proto.ReadRequest;
import java.time.Duration;

/// The consistency of a read: how fresh its result must be.
public final class ReadMode {

    private static final ReadMode STRICT =
            new ReadMode(dev.mainstay.client.proto.ReadMode.STRICT, 0, 0);
    private static final ReadMode LOCAL =
            new ReadMode(dev.mainstay.client.proto.ReadMode.LOCAL, 0, 0);

    private final dev.mainstay.client.proto.ReadMode mode;
    private final long token;
    private final long stalenessMillis;

    private ReadMode(dev.mainstay.client.proto.ReadMode mode, long token, long stalenessMillis) {
        this.mode = mode;
        this.token = token;
        this.stalenessMillis = stalenessMillis;
    }

    /// A linearizable read, on any node. It sees every write that was acknowledged to any client
    /// before the call. It needs a leader.
    public static ReadMode strict() {
        return STRICT;
    }

    /// A read that sees at least revision `token`, taken from an earlier result. It lets you read
    /// your own writes and never go back in time. The node waits until it has applied that
    /// revision.
    public static ReadMode session(long token) {
        if (token < 0) {
            throw new IllegalArgumentException("no such token: " + token);
        }
        return new ReadMode(dev.mainstay.client.proto.ReadMode.SESSION, token, 0);
    }

    /// A read that is out of date by at most `staleness`, which must be at least 1 ms. The node
    /// waits until it can prove the bound, and does not rely on synchronized clocks.
    public static ReadMode bounded(Duration staleness) {
        long millis = staleness.toMillis();
        if (millis < 1) {
            throw new IllegalArgumentException("a bound below 1 ms: " + staleness);
        }
        return new ReadMode(dev.mainstay.client.proto.ReadMode.BOUNDED, 0, millis);
    }

    /// A read of whatever the node has applied, however old. It never waits, and works without a
    /// leader.
    public static ReadMode local() {
        return LOCAL;
    }

    void writeTo(ReadRequest.Builder request) {
        request.setMode(mode).setToken(token).setMaxStalenessMillis(stalenessMillis);
    }

    @Override
    public String toString() {
        return switch (mode) {
            case SESSION -> "session(" + token + ")";
            case BOUNDED -> "bounded(" + stalenessMillis + " ms)";
            case LOCAL -> "local";
            case STRICT, UNRECOGNIZED -> "strict";
        };
    }
}
