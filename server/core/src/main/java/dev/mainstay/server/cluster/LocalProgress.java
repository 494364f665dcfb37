package dev.mainstay.server.cluster;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.sql.service.Cluster.Rate;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Position;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The progress that a member reports to the others. No field can be appended: `upstream` takes the
/// rest of the response.
///
/// @param flushed the last log index that is on disk and known to be committed
/// @param shown the position that its queries see: behind `applied` while replay is paused
/// @param stalenessMillis the staleness of `shown`; -1 if unknown
/// @param upstream the node that it pulls from; empty if there is none
record LocalProgress(
        long committed,
        long flushed,
        Position applied,
        Position shown,
        long stalenessMillis,
        boolean isCopying,
        int format,
        @Nullable Rate rate,
        String upstream) {

    private static final int MARK = 'P';

    /// @param paused the position at which replay is paused; null if it is not
    static LocalProgress of(
            Gateway gateway, @Nullable Position paused, boolean isCopying, Rate rate) {
        var applied = gateway.store().position();
        var status = gateway.status();
        var pulled = gateway.pullStatus();
        long committed = status.committed().value();
        return new LocalProgress(
                committed,
                Math.max(applied.index(), Math.min(status.flushed().value(), committed)),
                applied,
                paused == null ? applied : paused,
                paused == null ? gateway.reportedStalenessMillis() : -1,
                isCopying,
                Feature.NEWEST_FORMAT,
                rate,
                pulled == null ? "" : Objects.requireNonNullElse(pulled.upstream(), ""));
    }

    byte[] encode() {
        var out = new ByteSink(128).int8(MARK).int64(committed).int64(flushed);
        for (var at : new Position[] {applied, shown}) {
            out.int64(at.index()).int64(at.term()).int64(at.revision());
            out.int64(at.lsn()).int64(at.micros());
        }
        out.int64(stalenessMillis).int8(isCopying ? 1 : 0).int32(format);
        if (rate != null) {
            out.int64(rate.now()).int64(rate.peak()).raw(upstream.getBytes(StandardCharsets.UTF_8));
        }
        return out.toByteArray();
    }

    /// Returns null if the member did not answer, or does not know the request.
    static @Nullable LocalProgress decode(byte @Nullable [] response) {
        if (response == null || response.length == 0 || response[0] != MARK) {
            return null;
        }
        var in = new ByteSource(response);
        var _ = in.int8();
        return new LocalProgress(
                in.int64(),
                in.int64(),
                position(in),
                position(in),
                in.int64(),
                in.flag(),
                in.int32(),
                in.remaining() == 0 ? null : new Rate(in.int64(), in.int64()),
                new String(
                        response,
                        response.length - in.remaining(),
                        in.remaining(),
                        StandardCharsets.UTF_8));
    }

    private static Position position(ByteSource in) {
        return new Position(in.int64(), in.int64(), in.int64(), in.int64(), in.int64());
    }
}
