package dev.mainstay.consensus;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// The requests that a member sends to other members outside the Raft protocol. Implemented by
/// `server.peer`.
public interface Peers {

    /// The result of [#term] when the member did not respond or its group is not running.
    long NO_ANSWER = -1;

    /// Asks `member` for its current term. The request is sent after this call begins. `answer` is
    /// called once, on any thread, within the request timeout.
    void term(Member member, LongConsumer answer);

    /// Asks `leader` for a read index. `done` is called once, on any thread, within the request
    /// timeout.
    void readIndex(Member leader, Consumer<ReadIndex> done);

    /// Like [#readIndex], but the leader may answer under its read lease.
    default void leasedReadIndex(Member leader, Consumer<ReadIndex> done) {
        readIndex(leader, done);
    }

    /// Asks `leader` whether `who` is still a member of the group. Blocks for at most the request
    /// timeout.
    ///
    /// @return empty if `leader` did not respond, or cannot confirm its leadership
    Optional<Boolean> takesPart(Member leader, MemberId who);

    /// A member's answer to a leader that has just been elected with much to apply. Such a leader
    /// may have just started, and then has no [Standing] of the others.
    ///
    /// @param applied its applied index; a new leader accepts no writes until it has applied the
    ///   rest of the log
    record Fitness(boolean isDiskFull, long applied) {

        /// The fitness of a member that does not respond.
        public static final Fitness UNKNOWN = new Fitness(false, -1);
    }

    /// Asks `member` for its fitness. Blocks for at most the request timeout.
    default Fitness fitness(Member member) {
        return Fitness.UNKNOWN;
    }

    /// Returns whether `member` answers a call within `timeout`. Blocks.
    default boolean isAnswering(Member member, Duration timeout) {
        return !fitness(member).equals(Fitness.UNKNOWN);
    }

    /// Fetches the newest checkpoint of `leader` into the directory `into`, which may hold files of
    /// an interrupted attempt. Blocks, interruptibly, until every file is verified against its
    /// checksum and on disk.
    ///
    /// @return the log position of the checkpoint
    LogPosition fetchCheckpoint(Member leader, Path into) throws IOException, InterruptedException;
}
