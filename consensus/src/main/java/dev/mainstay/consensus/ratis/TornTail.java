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

/// Looks at the open segment of a log before Ratis does, on the starting thread.
///
/// Segments are filled with zeros ahead of the entries, so after a power loss a half-written entry
/// is not a short file but one with a wrong checksum, and Ratis refuses to start. Such an entry was
/// never acknowledged if one of its sectors was never written: then it is cut off, with what was
/// written after it.
///
/// Whatever else is missing may have been acknowledged, and the member must not start: it would
/// vote as if it had never had it. That is so if
///
/// - all sectors of a damaged entry were written,
/// - behind it comes more than can have waited for a sync,
/// - or the log is known to have been longer ([AdoptedIndex]).
///
/// An entry that holds a sector of zeros by itself cannot be told from one that was not written.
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

    /// What waits for a sync at one time: on a leader the entries under way, on a follower one
    /// request, which is one entry or so many bytes; and both on one that has just become the
    /// other.
    private static boolean isFollowedBySynced(Segment segment, int bad) {
        int anySize = GroupCommit.WINDOW + 1;
        return segment.wholeBytesAfter(bad, anySize) > RatisProperties.APPEND_BYTES_MAX;
    }

    /// @param at the byte from where on the log is lost
    private static CannotStartException damaged(Path file, long at) {
        return new CannotStartException(
                "the log file %s is damaged at byte %d, where this member may have acknowledged what is lost: %s"
                        .formatted(file, at, CannotStartException.REPLACE));
    }

    /// Makes the first `length` bytes durable, and cuts off the rest. Ratis takes all that it finds
    /// for synced, but a process that was killed may only have written it. So it is written again:
    /// after a sync that failed, the system has the bytes in memory, takes them for synced, and the
    /// next sync would succeed without them.
    private static void keep(Path file, Segment segment, int length) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(length);
            segment.writeTo(channel, length);
            channel.force(true);
        }
    }

    /// The length when every entry is good.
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
