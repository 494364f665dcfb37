package dev.mainstay.server.kv.watch;

import java.time.Duration;

/// The limits and intervals of watches.
///
/// @param progressInterval a watch with `progress_notify` gets a progress notice after this long
///   without events, plus up to a tenth
/// @param electionTick a stream with `hasleader` ends after three of these without a leader
/// @param streamBytesMax how much an unread stream may queue before its watches are parked, to
///   catch up later from the store
/// @param allStreamsBytesMax how much all streams together may queue
/// @param wireBytesMax how much gRPC may buffer for all streams together
/// @param patience how long a client may read nothing while others wait for gRPC's buffers, beyond
///   the time that a slow client needs; then its connection is closed
/// @param responseBytesMax several revisions share a response up to this size
/// @param fragmentBytes the largest response for a watch with `fragment`
/// @param catchUpsMax how many storage threads may read for lagging watches
public record WatchSettings(
        Duration progressInterval,
        Duration electionTick,
        long streamBytesMax,
        long allStreamsBytesMax,
        long wireBytesMax,
        Duration patience,
        long responseBytesMax,
        long fragmentBytes,
        int catchUpsMax) {

    public static final WatchSettings DEFAULT =
            new WatchSettings(
                    Duration.ofMinutes(10),
                    Duration.ofSeconds(1),
                    4 << 20,
                    128 << 20,
                    64 << 20,
                    Duration.ofSeconds(10),
                    512 << 10,
                    1536 << 10,
                    2);

    public WatchSettings {
        if (streamBytesMax < 1
                || allStreamsBytesMax < 1
                || wireBytesMax < 1
                || responseBytesMax < 1
                || fragmentBytes < 1
                || catchUpsMax < 1) {
            throw new IllegalArgumentException("sizes and counts must be positive");
        }
    }

    public WatchSettings withProgressInterval(Duration interval) {
        return new WatchSettings(
                interval,
                electionTick,
                streamBytesMax,
                allStreamsBytesMax,
                wireBytesMax,
                patience,
                responseBytesMax,
                fragmentBytes,
                catchUpsMax);
    }
}
