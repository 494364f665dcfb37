package dev.mainstay.consensus.ratis;

import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends new entries and commit indexes to a follower that keeps up, without waiting for its
/// earlier responses. The thread that has appended or committed an entry does that itself, which
/// saves waking the [Appender]'s thread. That thread receives all responses, opens and closes the
/// pipeline, and sends whatever does not fit into it.
///
/// A sender must not block, so no more is unanswered than the socket's buffer takes. Thread-safe.
final class Pipeline {

    private static final Logger LOG = LoggerFactory.getLogger(Pipeline.class);

    static final int REQUESTS_MAX = 8;
    private static final int BYTES_MAX = 16 << 10;

    /// A follower that lacks more entries may need some from the disk.
    private static final int ENTRIES_MAX = 16;

    private final LogAppender appender;
    private final RaftLog log;
    private final AppendChannel channel;
    private final LongSupplier calls;

    /// Guarded by `this`, as are the next two fields.
    private boolean isOpen;

    /// The first index that has not been sent.
    private long next;

    /// The highest commit index that has been sent.
    private long announced;

    /// @param calls supplies the ids of requests
    Pipeline(LogAppender appender, AppendChannel channel, LongSupplier calls) {
        this.appender = appender;
        this.log = appender.getRaftLog();
        this.channel = channel;
        this.calls = calls;
    }

    /// Opens the pipeline if the follower has answered all requests.
    synchronized void open() {
        if (!isOpen && channel.unansweredRequests() == 0) {
            isOpen = true;
            next = appender.getFollower().getNextIndex();
            announced = appender.getFollower().getCommitIndex();
        }
    }

    /// Lets no other thread send from now on.
    synchronized void close() {
        isOpen = false;
    }

    /// Closes the pipeline and returns true, unless a request is unanswered.
    synchronized boolean closeIfIdle() {
        if (channel.unansweredRequests() > 0) {
            return false;
        }
        isOpen = false;
        return true;
    }

    /// Sends the new entries if they fit. Without any, sends a new commit index if that is awaited.
    synchronized void sendNews(boolean isCommitAwaited) {
        if (!isOpen || channel.unansweredRequests() >= REQUESTS_MAX) {
            return;
        }
        try {
            long end = log.getNextIndex();
            if (end > next && end - next <= ENTRIES_MAX) {
                var entries = Appender.read(log::get, next, end);
                long bytes = channel.unansweredBytes();
                for (var entry : entries) {
                    bytes += entry.getSerializedSize();
                }
                if (!entries.isEmpty() && bytes <= BYTES_MAX) {
                    send(entries);
                }
            } else if (end == next && isCommitAwaited && log.getLastCommittedIndex() > announced) {
                send(List.of());
            }
        } catch (IOException | RuntimeException e) {
            // The appender's thread meets the same failure, and handles it.
            LOG.debug("the pipeline to {} closes", appender.getFollowerId(), e);
            isOpen = false;
        }
    }

    private void send(List<LogEntryProto> entries) throws IOException {
        var previous = log.getTermIndex(next - 1);
        if (previous == null) {
            isOpen = false;
            return;
        }
        var request =
                appender.getLeaderState()
                        .newAppendEntriesRequestProto(
                                appender.getFollower(), entries, previous, calls.getAsLong());
        next += entries.size();
        announced = request.getLeaderCommit();
        channel.send(request, log.getLastCommittedIndex());
    }
}
