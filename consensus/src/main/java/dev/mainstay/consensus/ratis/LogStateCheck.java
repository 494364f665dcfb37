package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks the log on disk against the state at startup, before Ratis opens the log.
///
/// A member that stopped between adopting and installing a checkpoint has a state ahead of its log.
/// Ratis would keep the open segment and refuse every later entry ("gap between start index and
/// first entry to append"). The state covers that whole log, so the log is deleted. A log that ends
/// before a state built from that same log is damaged, and [TornTail] has already refused it.
///
/// The index of an adopted checkpoint may also fall into an uncommitted tail of another term. That
/// log is deleted too, unless the member may have acknowledged entries after the checkpoint.
final class LogStateCheck {

    private static final Logger LOG = LoggerFactory.getLogger(LogStateCheck.class);

    private LogStateCheck() {}

    /// @param durable the last position that the state covers
    /// @param adopted see [AdoptedIndex]
    static void reconcile(Path current, LogPosition durable, LogIndex adopted) throws IOException {
        var segments = SegmentFile.in(current);
        if (segments.isEmpty()) {
            return;
        }
        long start = segments.getFirst().start();
        long covered = durable.index().value();
        if (start > covered + 1) {
            throw new IOException(
                    "the state ends at %d, but the log starts at %d: %s"
                            .formatted(covered, start, CannotStartException.REPLACE));
        }
        if (start > covered || durable.index().equals(LogIndex.NONE)) {
            return;
        }
        var holder = segments.stream().filter(s -> s.start() <= covered).toList().getLast();
        var log = Segment.read(holder.file());
        var last = log.find(covered);
        if (last.isEmpty()) {
            if (!endsBefore(segments, holder, covered)) {
                throw new IOException(
                        "the log file %s is damaged at byte %d: %s"
                                .formatted(
                                        holder.file(),
                                        log.endOfWholeEntries(),
                                        CannotStartException.REPLACE));
            }
            LOG.warn("dropping a log that ends before the state, at {}", durable);
            drop(segments, current);
        } else if (last.get().getTerm() != durable.term() && covered > adopted.value()) {
            throw new IOException(
                    "the entry at %d is of term %d, but the state has it of term %d: %s"
                            .formatted(
                                    covered,
                                    last.get().getTerm(),
                                    durable.term(),
                                    CannotStartException.REPLACE));
        } else if (last.get().getTerm() != durable.term() && !mayContinue(segments, durable)) {
            LOG.warn("dropping a log whose end the checkpoint at {} has replaced", durable);
            drop(segments, current);
        }
    }

    /// Returns whether the log may have entries that follow the checkpoint. After an install, Ratis
    /// keeps a segment that reaches beyond the checkpoint, and overwrites only its later entries.
    private static boolean mayContinue(List<SegmentFile> segments, LogPosition checkpoint)
            throws IOException {
        long index = checkpoint.index().value() + 1;
        var holder = segments.stream().filter(s -> s.start() <= index).toList().getLast();
        return Segment.read(holder.file())
                .find(index)
                .map(next -> next.getTerm() >= checkpoint.term())
                .orElse(!endsBefore(segments, holder, index));
    }

    /// Returns whether `holder` lacks an entry because the log ends, and not because of damage.
    /// [TornTail] has already checked the open segment.
    private static boolean endsBefore(List<SegmentFile> segments, SegmentFile holder, long index) {
        return holder.equals(segments.getLast()) && (holder.isOpen() || holder.end() < index);
    }

    /// Deletes the newest segment first, so that what a crash leaves is dropped at the next start.
    private static void drop(List<SegmentFile> segments, Path current) throws IOException {
        for (var segment : segments.reversed()) {
            Files.delete(segment.file());
        }
        DurableFiles.syncDirectory(current);
    }
}
