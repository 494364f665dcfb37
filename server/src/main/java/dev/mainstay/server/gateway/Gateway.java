package dev.mainstay.server.gateway;

import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.RecentTimes;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.feed.Feed;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// One database as the front doors of this node see it.
///
/// Deadlines are values of [System#nanoTime].
public interface Gateway {

    /// A fresh transaction id of this node.
    TxnId newId();

    /// The revision to send along with a first attempt.
    long since();

    /// Carries out `command`, wherever the leader is, and answers from this node's own apply: the
    /// next read here contains it. Lost leaders and full queues are tried again under the same id
    /// until the deadline. `done` hears exactly once, on the event loop.
    void write(Command command, long deadline, Consumer<Outcome> done);

    /// As [#write], but if this member leads `placed` hears, on any thread, each time that the
    /// command has got a place in its log; see [dev.mainstay.consensus.ReplicatedLog#proposeEarly].
    default void writeEarly(
            Command command, long deadline, Runnable placed, Consumer<Outcome> done) {
        write(command, deadline, done);
    }

    /// Writes are refused at once if those that wait here would take more than this with them.
    default void limitInflightBytes(long most) {}

    /// If this member leads, has the others read what `command` will walk over, see [ReadAhead].
    /// Runs `done` when they have, or `atMost` has passed; any thread.
    default void readAheadElsewhere(Command command, Duration atMost, Runnable done) {
        done.run();
    }

    /// Calls `ready` on the event loop once this node's store contains everything that was
    /// acknowledged, to anyone, before this call. Open views and read only then.
    void whenStrict(long deadline, Consumer<Readiness> ready);

    /// Calls `ready` on the event loop once this node's store contains `revision`.
    void whenAtRevision(long revision, long deadline, Consumer<Readiness> ready);

    /// The state of now. Ask anew for each use: an installed checkpoint brings another store.
    Store store();

    Feed feed();

    /// How this node's member stands; as fresh as this member's own knowledge.
    MemberStatus standing();

    /// See [dev.mainstay.consensus.ReplicatedLog#leadingTerm].
    default long leadingTerm() {
        var now = standing();
        return now.isLeader() && now.isReady() ? now.term() : 0;
    }

    /// See [dev.mainstay.consensus.ReplicatedLog#termBefore].
    default long termBefore(long term) {
        return term - 1;
    }

    /// See [dev.mainstay.consensus.ReplicatedLog#offer].
    default LeadershipOffer offer() {
        return LeadershipOffer.NONE;
    }

    Membership membership();

    /// The number of the group, constant for its life; never 0.
    long clusterId();

    /// At most this much time has passed since the state of this node was the newest; -1 when this
    /// node has not been proven fresh yet.
    long stalenessMillis();

    /// Calls `ready` on the event loop once [#stalenessMillis] is at most `millis`.
    void whenFresh(long millis, long deadline, Consumer<Readiness> ready);

    Leases leases();

    Members members();

    /// Whether writes are refused on this node because its disk is nearly full.
    boolean isDiskFull();

    /// Whether this node has started and still lacks what the others had then; see [CatchUpCheck].
    default boolean isStarting() {
        return false;
    }

    /// Whether this member is known to hold something else than the others: then its front doors
    /// serve nobody. Its own commands and the log go on, or it could not be mended.
    default boolean isDeviant() {
        return false;
    }

    /// See [dev.mainstay.consensus.ReplicatedLog#isCutOff].
    default boolean isCutOff() {
        return false;
    }

    /// For whoever compares the members.
    default void setDeviant(boolean isDeviant) {
        throw new UnsupportedOperationException("there is nobody to compare with");
    }

    /// See [dev.mainstay.server.group.GroupStateMachine#applyTimes].
    default RecentTimes applyTimes() {
        return new RecentTimes();
    }

    /// The one thread that answers gRPC calls. Nothing on it may block.
    Executor eventLoop();

    /// Threads for work that may block or take long.
    Executor storageThreads();
}
