package dev.mainstay.consensus;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// What a member asks of the others outside of Raft's own messages. Implemented by `server.peer`.
public interface Peers {

    /// What [#term] says when the member did not answer, or its group is not running.
    long NO_ANSWER = -1;

    /// Asks `member` for the current term of its group, now: the question leaves after this call
    /// began. `answer` hears once, on any thread, within the request timeout.
    void term(Member member, LongConsumer answer);

    /// Asks `leader` for a read index. `done` hears once, on any thread, within the request
    /// timeout.
    void readIndex(Member leader, Consumer<ReadIndex> done);

    /// Asks `leader` whether the group counts `who` among its voters. Blocking, no longer than the
    /// request timeout.
    ///
    /// @return empty when `leader` did not answer, or cannot prove that it leads
    Optional<Boolean> takesPart(Member leader, MemberId who);

    /// How fit a member is to lead.
    ///
    /// @param applied the index up to which it has applied the log. Nobody could write before it
    ///   has applied the rest
    record Fitness(boolean isDiskFull, long applied) {

        /// Of a member that does not answer.
        public static final Fitness UNKNOWN = new Fitness(false, -1);
    }

    /// What `member` says of itself. Blocking, no longer than the request timeout.
    default Fitness fitness(Member member) {
        return Fitness.UNKNOWN;
    }

    /// Fetches the newest checkpoint of `leader` into the directory `into`, which may hold files of
    /// an earlier, broken-off attempt. Blocking; returns when every file is there, checked against
    /// its checksum and on disk. Interruptible.
    ///
    /// @return up to where the checkpoint covers the log
    LogPosition fetchCheckpoint(Member leader, Path into) throws IOException, InterruptedException;
}
