package dev.mainstay.server.archive.recovery;

import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.Entry;
import dev.mainstay.server.archive.folder.LogPoint;
import dev.mainstay.server.archive.folder.SegmentContent;
import dev.mainstay.server.archive.folder.StateDigest;
import dev.mainstay.server.archive.folder.StoredSegment;
import dev.mainstay.server.archive.store.DamagedFileException;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.server.group.EpochSettings;
import dev.mainstay.statemachine.MvccStore;
import dev.mainstay.statemachine.PartialEntry;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.StoreSettings;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.feed.ChangeFeed;
import dev.mainstay.statemachine.storage.ByteStore;
import dev.mainstay.statemachine.storage.RocksSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/// Applies archived entries to the state of a base backup, and compares the state with every digest
/// that the running cluster has recorded on the way.
final class LogReplay implements AutoCloseable {
    private static final long MB = 1 << 20;
    private static final RocksSettings SETTINGS =
            new RocksSettings(256 * MB, 64 * MB, 1024 * MB, 512, 2);

    /// Garbage is collected between entries, as on a node.
    private static final int GARBAGE_STEPS_MAX = 4;

    private final ByteStore bytes;
    private final Store store;
    private final Map<Long, List<Expected>> expected = new HashMap<>();
    private long entries;
    private long entryBytes;

    private record Expected(StateDigest digest, String url) {}

    /// Receives the entries after the target, in the segment where the replay ends.
    interface Remainder {
        Remainder IGNORED = (_, _, _) -> {};

        void read(StoredSegment segment, CommittedEntry next, SegmentContent rest)
                throws IOException;
    }

    LogReplay(Path image) {
        bytes = ByteStore.open(image, SETTINGS);
        try {
            store = MvccStore.open(bytes, new ChangeFeed(1), StoreSettings.DEFAULT);
        } catch (RuntimeException e) {
            bytes.close();
            throw e;
        }
    }

    /// Demands a digest at its position, now or when the replay gets there.
    void expect(StateDigest digest, String url) throws IOException {
        expected.computeIfAbsent(digest.position().index(), _ -> new ArrayList<>())
                .add(new Expected(digest, url));
        compare();
    }

    private void compare() throws IOException {
        var due = expected.remove(store.position().index());
        for (var claim : due == null ? List.<Expected>of() : due) {
            if (!claim.digest.equals(StateDigest.of(store))) {
                throw new IOException(
                        "the state at log index %d does not match the digest in %s"
                                .formatted(store.position().index(), claim.url));
            }
        }
    }

    /// Scans the state, and throws unless its content gives its digest.
    void checkContent(String url) throws IOException {
        if (store.recomputeDigest().state() != store.digest().state()) {
            throw new DamagedFileException(
                    url, "the state that it leads to does not match its digest");
        }
    }

    /// Applies the segments' entries up to a target. Only [#close] may follow a target LSN.
    void replay(
            List<StoredSegment> segments,
            RecoveryTarget target,
            TransferMonitor monitor,
            Remainder remainder)
            throws IOException {
        for (var segment : segments) {
            try (var content = segment.read(monitor)) {
                if (!segment.isCut()) {
                    expect(content.digest(), segment.url());
                }
                boolean endsHere = target.measure(segment.end()) >= target.value();
                while (store.position().index() < segment.end().index()) {
                    var entry = Objects.requireNonNull(content.nextAfter(store.position().index()));
                    if (endsHere && stopsBefore(entry, target)) {
                        remainder.read(segment, entry, content);
                        return;
                    }
                    store.prefetch(content::commandsAt);
                    apply(entry);
                    compare();
                }
            }
        }
    }

    /// Returns whether the target is before the end of `next`. Applies the commands of `next` that
    /// are before a target LSN.
    private boolean stopsBefore(CommittedEntry next, RecoveryTarget target) {
        var now = LogPoint.of(store.position());
        if (target.measure(now) >= target.value()) {
            return true;
        }
        if (!next.hasCommands()) {
            return false;
        }
        var entry = next.decode();
        return switch (target.kind()) {
            // A commit time is the leader's clock, or just after the last one if that is later.
            case TIME -> entry.leaderMicros() > target.value();
            case LSN -> stopsWithin(entry, now.lsn(), target.value());
            case INDEX, NEWEST, NAME -> false;
        };
    }

    private boolean stopsWithin(Entry entry, long lsnBefore, long lsn) {
        var partial =
                new PartialEntry(
                        bytes,
                        entry.at().index().value(),
                        entry.at().term(),
                        entry.leaderMicros(),
                        entry.commands());
        if (!partial.passes(lsnBefore, lsn)) {
            return false;
        }
        // The commands of a promotion are one change, and a part of them gives no valid state.
        if (entry.commands().stream()
                .map(CommandCodec::decode)
                .noneMatch(EpochSettings::isPromotion)) {
            partial.applyUpTo(lsn);
        }
        return true;
    }

    private void apply(CommittedEntry next) {
        long index = next.at().index().value();
        if (next.hasCommands()) {
            var entry = next.decode();
            var _ =
                    store.apply(
                            index,
                            next.at().term(),
                            entry.leaderMicros(),
                            entry.commands(),
                            _ -> false);
            int steps = 0;
            while (steps < GARBAGE_STEPS_MAX && store.collectGarbage()) {
                steps++;
            }
        } else {
            store.advance(index, next.at().term());
        }
        entries++;
        entryBytes += next.bytes().remaining();
    }

    /// Describes the work so far, which has taken `nanos`.
    String describeSpeed(long nanos) {
        double seconds = Math.max(nanos, 1) / 1e9;
        return String.format(
                Locale.ROOT,
                "replayed %d log entries (%.1f MB) in %.1f s: %.0f entries/s, %.1f MB/s",
                entries,
                entryBytes / 1e6,
                seconds,
                entries / seconds,
                entryBytes / 1e6 / seconds);
    }

    @Override
    public void close() {
        try {
            bytes.flush();
        } finally {
            store.close();
        }
    }
}
