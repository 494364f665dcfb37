package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.GroupCommit;
import dev.mainstay.consensus.LogIndex;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Repairs a torn write at the end of the log at startup, before Ratis opens it.
///
/// Segments are preallocated with zeros. So after a power loss a half-written entry has a wrong
/// checksum, and Ratis refuses to start. If one of the entry's sectors was never written, the entry
/// was never acknowledged, and it is cut off together with everything after it.
///
/// Any other missing data may have been acknowledged. The member must then not start, because it
/// would vote as if it had never had those entries. That is the case if:
///
/// - all sectors of a damaged entry were written,
/// - more data follows the damage than can wait for one sync, or
/// - the log is known to have been longer ([AdoptedIndex]).
///
/// A damaged entry that legitimately contains a sector of zeros cannot be distinguished from a torn
/// write.
final class TornTail {

    private static final Logger LOG = LoggerFactory.getLogger(TornTail.class);

    private TornTail() {}

    /// Cuts what was never synced off the open segment in `logDirectory/current`.
    ///
    /// @param synced how far the log is known to have been synced
    static void check(Path logDirectory, LogIndex synced) throws IOException, CannotStartException {
        var current = logDirectory.resolve("current");
        if (!Files.isDirectory(current)) {
            return;
        }
        var segments = SegmentFile.in(current);
        for (var segment : segments) {
            if (segment.isOpen()) {
                checkOpen(segment, segment.equals(segments.getLast()) ? synced : LogIndex.NONE);
            }
        }
        if (!segments.isEmpty() && !segments.getLast().isOpen()) {
            var last = segments.getLast();
            if (last.end() < synced.value()) {
                throw damaged(last.file(), Files.size(last.file()));
            }
        }
    }

    private static void checkOpen(SegmentFile file, LogIndex synced)
            throws IOException, CannotStartException {
        var segment = Segment.read(file.file());
        int bad = firstBadEntry(segment);
        boolean isCut = bad < segment.length();
        if (isCut
                && (segment.isLengthWrong(bad)
                        || !hasUnwrittenSector(segment, bad)
                        || isFollowedBySynced(segment, bad))) {
            throw damaged(file.file(), bad);
        }
        long last = segment.last().map(LogEntryProto::getIndex).orElse(file.start() - 1);
        if (last < synced.value()) {
            throw damaged(file.file(), segment.endOfWholeEntries());
        }
        if (isCut) {
            LOG.warn(
                    "cutting the end off {} from byte {}: it was never synced, so nothing"
                            + " acknowledged is lost",
                    file.file(),
                    bad);
        }
        keep(file.file(), segment, bad);
    }

    /// Returns whether more intact data follows the damage than can wait for one sync. That is the
    /// entries in flight on a leader, one request on a follower, and both just after a change of
    /// role.
    private static boolean isFollowedBySynced(Segment segment, int bad) {
        int anySize = GroupCommit.WINDOW + 1;
        return segment.wholeBytesAfter(bad, anySize) > RatisProperties.APPEND_BYTES_MAX;
    }

    /// @param at the offset from which the log is lost
    private static CannotStartException damaged(Path file, long at) {
        return new CannotStartException(
                "the log file %s is damaged at byte %d, where this member may have acknowledged what is lost: %s"
                        .formatted(file, at, CannotStartException.REPLACE));
    }

    /// Rewrites and syncs the first `length` bytes, and cuts off the rest. Ratis assumes that all
    /// it finds is synced, but a killed process may only have written it. A plain sync is not
    /// enough: after a failed sync the kernel marks the pages clean, and the next sync succeeds
    /// without writing them.
    private static void keep(Path file, Segment segment, int length) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(length);
            segment.writeTo(channel, length);
            channel.force(true);
        }
    }

    /// Returns the offset of the first bad entry, or the segment's length if all are good.
    private static int firstBadEntry(Segment segment) {
        if (segment.isZero(0, segment.length())) {
            // The segment was created, and nothing of it was synced.
            return segment.length();
        }
        int at = Segment.HEADER_BYTES;
        while (at < segment.length() && !segment.isZero(at, segment.length())) {
            int end = segment.endOfEntry(at);
            boolean isWrong = !segment.isWholeEntry(at) && segment.isLengthWrong(at);
            if (end == Segment.NOT_GOOD || isWrong) {
                return at;
            }
            at = end;
        }
        return segment.length();
    }

    private static boolean hasUnwrittenSector(Segment segment, int at) {
        int end = segment.claimedEndOfEntry(at);
        int from = at;
        while (from < end) {
            int to = Math.min(segment.length(), (from / Segment.SECTOR + 1) * Segment.SECTOR);
            if (segment.isZero(from, to)) {
                return true;
            }
            from = to;
        }
        return false;
    }
}
