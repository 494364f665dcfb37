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
final class LogStateCheck {

    private static final Logger LOG = LoggerFactory.getLogger(LogStateCheck.class);

    private LogStateCheck() {}

    /// @param durable the last position that the state covers
    static void reconcile(Path current, LogPosition durable) throws IOException {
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
            // `TornTail` has already checked the open segment, so it is short and not damaged.
            boolean endsBefore = holder.isOpen() || holder.end() < covered;
            if (!endsBefore || !holder.equals(segments.getLast())) {
                throw new IOException(
                        "the log file %s is damaged at byte %d: %s"
                                .formatted(
                                        holder.file(),
                                        log.endOfWholeEntries(),
                                        CannotStartException.REPLACE));
            }
            LOG.warn("dropping a log that ends before the state, at {}", durable);
            drop(segments, current);
        } else if (last.get().getTerm() != durable.term()) {
            throw new IOException(
                    "the entry at %d is of term %d, but the state has it of term %d: %s"
                            .formatted(
                                    covered,
                                    last.get().getTerm(),
                                    durable.term(),
                                    CannotStartException.REPLACE));
        }
    }

    /// Deletes the newest segment first, so that what a crash leaves also ends before the state.
    private static void drop(List<SegmentFile> segments, Path current) throws IOException {
        for (var segment : segments.reversed()) {
            Files.delete(segment.file());
        }
        DurableFiles.syncDirectory(current);
    }
}
