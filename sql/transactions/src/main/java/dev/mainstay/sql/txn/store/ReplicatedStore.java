package dev.mainstay.sql.txn.store;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Intent;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.feed.Feed;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The replicated store as transactions use it. The server implements it on top of Raft, and tests
/// in memory. Methods may block and are thread-safe. They fail with an `SqlException`: 57P03 if no
/// read can be proven fresh or no write proposed now, and 08007 if a commit's outcome is unknown.
public interface ReplicatedStore {

    /// Returns how long a statement waits for a leader or a majority.
    Duration timeout();

    /// Opens a view that is as fresh as `recency` demands, waiting if necessary.
    ReadView open(Recency recency);

    /// Waits until this node has all acknowledged commits, like a strict read, but gives up after
    /// the timeout, and at once if no leader is known.
    default void tryCatchUp(Duration timeout) {
        open(Recency.STRICT).close();
    }

    /// Returns whether this node leads, or has lately heard from a leader. This is only a hint.
    default boolean hasLeader() {
        return true;
    }

    /// Returns whether this node lags far behind a majority, or cannot call its leader. This is
    /// only a hint.
    default boolean isImpaired() {
        return false;
    }

    /// Returns whether this node follows, and [is impaired][#isImpaired] or has a slow network, so
    /// that a client would wait less on the leader. This is only a hint.
    default boolean isSlowFollower() {
        return false;
    }

    /// Returns whether a view of [Recency#LEASED] would cost no message now. This is only a hint.
    default boolean holdsReadLease() {
        return false;
    }

    /// Whether every member of the cluster knows the feature. Once true, the answer stays true.
    /// Does not wait.
    boolean allows(Feature feature);

    /// Fails with 55000 unless the cluster allows the feature.
    default void require(Feature feature) {
        if (!allows(feature)) {
            throw SqlErrors.wrongState(
                            feature.description() + " cannot be used until the upgrade is finished")
                    .withDetail("Every member must read format %d.".formatted(feature.format()))
                    .withHint(
                            "Finish the upgrade: start the new version on every member, or remove"
                                    + " the members that are gone. TABLE ha.upgrade_status lists"
                                    + " them.");
        }
    }

    /// Returns the major version of PostgreSQL with which the cluster was founded, or 0 if release
    /// 0.5 or older has founded it. The answer never changes. Waits while the cluster is being
    /// founded.
    int initialVersion();

    /// Returns the size above which a row's largest values are stored outside the row.
    default int rowBytesMax() {
        return Thresholds.of(8 << 10, 3);
    }

    /// Returns the control that pauses or delays local reads on a follower.
    ReplayControl replay();

    /// Opens a view of the newest state that this node has applied.
    ReadView open();

    /// Returns a remote view of a snapshot that was exported on another node, or null if no
    /// reachable node knows the name. Afterwards this node's state is at least as new as the
    /// snapshot.
    default @Nullable ReadView openRemoteSnapshot(String name) {
        return null;
    }

    /// Returns the cluster's time, by which commits are stamped, in microseconds since 1970.
    long clusterMicros();

    /// Returns how far this node's clock, which `now()` shows, is ahead of the cluster's time.
    long clockSkewMicros();

    /// Returns the feed of committed changes, in log order.
    Feed feed();

    /// Returns this node's LSN: the bytes of commands applied so far. The same state has the same
    /// LSN on every node.
    long lsn();

    /// Returns the term of the last entry that this node has applied.
    long appliedTerm();

    /// Returns a key's newest record on this node, or null: an 8-byte revision followed by the
    /// value.
    byte @Nullable [] record(byte[] key);

    /// Whether a key that existed at `revision` has never been deleted since.
    boolean hasExistedSince(byte[] key, long revision);

    /// Returns false if no revision after this one has written a marker of `RowMoves`.
    boolean mayHaveMovedRowsSince(long revision);

    /// Estimates how many bytes the keys `from <= key < to` take on this node; 0 if unknown.
    long sizeOf(byte[] from, byte[] to);

    /// Returns a new transaction id, as `pg_current_xact_id()` shows it.
    long newId();

    /// Returns the log's verdict on a transaction as far as this node has applied it, or null.
    @Nullable TransactionStatus status(TxnId id);

    /// Returns the term in which this node leads, or 0 if it does not lead. If two calls return the
    /// same term, no other node has led in between.
    long term();

    /// Whether this node does not lead, and so refuses writes with 25006.
    default boolean isStandby() {
        return term() == 0;
    }

    /// Returns whether the whole cluster takes no writes, because it is a standby or is fenced.
    default boolean isReadOnly() {
        return false;
    }

    /// Returns the term of the leader that preceded this node's `term`, or 0 if it is unknown.
    long termBefore(long term);

    /// Asks the other members to reclaim their locks from this node, which has just begun to lead
    /// in `term`. Returns true when all have finished, or false if one has timed out.
    boolean awaitReclaims(long term);

    default LockPeers lockPeers() {
        return LockPeers.NONE;
    }

    /// Whether [#status] still knows every outcome that was decided after this revision.
    boolean remembersOutcomesSince(long revision);

    /// Creates an owner in the lock table of a remote leader. Waits for a leader, and fails with
    /// 57P03 if there is none.
    ///
    /// @param session the process id of the owner's session
    LockOwner openRemoteOwner(int session);

    /// Asks the leader which sessions block a session. Empty if no leader responds.
    List<Integer> remoteBlockers(int session);

    /// See `TransactionManager.sendSequenceRequest`.
    byte[] sendSequenceRequest(byte[] question);

    /// Waits until the standbys that the rule names have everything committed here so far. Returns
    /// false if the wait was given up.
    ///
    /// @param goesOn polled during the wait; false gives up
    boolean awaitStandbys(SyncStandbyRule copies, BooleanSupplier goesOn);

    /// Records how long one commit spent in all its calls of [#awaitStandbys].
    default void recordStandbyWait(long nanos) {}

    /// Waits until this node has applied everything that it knew to be committed at the time of the
    /// call. Never gives up, so a session calls [#awaitCaughtUp] instead.
    void catchUp();

    /// Like [#catchUp], but can be cancelled, and fails with 57P03 after the [#timeout].
    default void awaitCaughtUp() {
        catchUp();
    }

    /// Ensures that a transaction can never commit unless it already has, and returns its final
    /// status. Returns null if the log has forgotten it. Fails with 57P03 if the log cannot be
    /// written now.
    @Nullable TransactionStatus annul(TxnId id);

    /// Proposes the effects and waits until they are applied on this node. A conflict is a result
    /// and not an exception, since it happens to correct programs. Error 08007 names the id of the
    /// effects, so they must belong to a client's own transaction.
    default CommitResult commitForClient(Effects effects) {
        return commitForClient(effects, () -> {});
    }

    /// @param queued runs on the calling thread before the wait. The leader's log takes commands
    ///   that are proposed from then on after this one, unless it has to be sent again
    CommitResult commitForClient(Effects effects, Runnable queued);

    /// Like [#commitForClient], for the engine's own writes, such as a block of a sequence or a
    /// part of a load. Never fails with 08007.
    default CommitResult commit(Effects effects) {
        return InternalCommits.run(() -> commitForClient(effects));
    }

    /// Opens a pipeline for the commands of a load.
    Pipeline openPipeline();

    /// Proposes large commands at the pace that the members can take, and again if they are slow or
    /// the leader changes. The commands in flight may be applied in any order. Belongs to one
    /// thread.
    interface Pipeline {
        /// Proposes a command as soon as there is room for it. Throws 57P03 if an earlier command
        /// found no leader.
        ///
        /// @param bytes roughly the command's size
        /// @param check gets the verdict, possibly during a later call, and may throw
        void send(Command command, long bytes, Consumer<Verdict> check);

        /// Returns whether other transactions are committing, which wait less behind small
        /// commands.
        default boolean isYielding() {
            return false;
        }

        /// Waits until this node has applied all commands.
        void finish();
    }

    /// Commits asynchronously effects that only a change of leader can reject. Returns null if this
    /// node, leading in their `lockTerm`, appended them to its log before they were decided. In
    /// that case `onOutcome` is called once, on any thread, and must not block. Otherwise behaves
    /// like [#commitForClient].
    default @Nullable CommitResult commitAsync(
            Effects effects,
            SessionAsyncCommits.Author author,
            Consumer<TransactionStatus> onOutcome) {
        return commitForClient(effects);
    }

    /// Proposes a [Command.StageIntents] at the pace of bulk work, and returns its verdict once
    /// this node has applied it.
    ///
    /// @param bytes roughly the size of the intents
    Verdict stageIntents(long txn, int part, List<Intent> intents, long bytes);

    /// Proposes a [Command.DiscardIntents], without waiting. If the command is lost, the leader
    /// discards the intents later.
    void discardIntents(long txn);

    /// Does periodic work: the leader folds committed intents and discards abandoned ones. Called
    /// by one thread at a time.
    default void runUpkeep() {}

    /// The intents that a commit makes visible: their number, and in how many parts they came.
    record StagedIntents(long txn, int parts) {}

    /// A transaction's writes and read set, ready to be proposed.
    ///
    /// @param id the id under which the log records the outcome
    /// @param readAt the revision since which `ranges` must not have changed
    /// @param lockTerm the only term in which the commit is valid; 0 for any
    /// @param purged a range of unreachable rows to delete with the commit; such effects have
    ///   neither `ranges` nor a `lockTerm`
    /// @param timeoutMillis how long to wait for a majority; 0 for the node's default
    /// @param spilled the bulk of a large transaction, whose keys `writes` and `expects` do not
    ///   name; `IntentStaging` replaces it by `intents` before the effects are proposed
    @Copyable
    record Effects(
            TxnId id,
            long readAt,
            long lockTerm,
            List<Write> writes,
            List<Expect> expects,
            List<KeyRange> ranges,
            @Nullable KeyRange purged,
            long timeoutMillis,
            @Nullable SpilledEffects spilled,
            @Nullable StagedIntents intents)
            implements ReplicatedStoreEffectsBuilder.With {

        public Effects(
                TxnId id,
                long readAt,
                long lockTerm,
                List<Write> writes,
                List<Expect> expects,
                List<KeyRange> ranges,
                @Nullable KeyRange purged,
                long timeoutMillis,
                @Nullable SpilledEffects spilled) {
            this(
                    id,
                    readAt,
                    lockTerm,
                    writes,
                    expects,
                    ranges,
                    purged,
                    timeoutMillis,
                    spilled,
                    null);
        }

        Effects(
                TxnId id,
                long readAt,
                long lockTerm,
                List<Write> writes,
                List<Expect> expects,
                List<KeyRange> ranges) {
            this(id, readAt, lockTerm, writes, expects, ranges, null, 0, null);
        }

        /// Returns effects that delete a range, under an id from [#newId].
        public static Effects purging(
                KeyRange range, long id, List<Write> writes, List<Expect> expects) {
            return new Effects(new TxnId(0, id), 0, 0, writes, expects, List.of(), range, 0, null);
        }

        /// Takes an id from [#newId].
        Effects(
                long id,
                long readAt,
                long lockTerm,
                List<Write> writes,
                List<Expect> expects,
                List<KeyRange> ranges) {
            this(new TxnId(0, id), readAt, lockTerm, writes, expects, ranges);
        }

        /// Creates effects without ranges or a term, under an id from [#newId].
        public Effects(long id, List<Write> writes, List<Expect> expects) {
            this(id, 0, 0, writes, expects, List.of());
        }

        public Effects under(TxnId other, long term) {
            return new Effects(
                    other, readAt, term, writes, expects, ranges, null, 0, spilled, intents);
        }

        /// Returns these effects with ranges that are known to be unchanged up to a revision.
        public Effects validatedUpTo(long revision) {
            return ranges.isEmpty() ? this : withReadAt(revision);
        }

        public Effects within(long millis) {
            return withTimeoutMillis(millis);
        }

        /// Returns these effects with one more write and one more expectation.
        public Effects and(Write write, Expect expect) {
            var allWrites = new ArrayList<>(writes);
            allWrites.add(write);
            var allExpects = new ArrayList<>(expects);
            allExpects.add(expect);
            return with().writes(allWrites).expects(allExpects).build();
        }

        public Effects expecting(List<Expect> newExpects) {
            return withExpects(newExpects);
        }

        /// Returns these effects with other keys, which need nothing more to be staged.
        public Effects staged(
                List<Write> newWrites, List<Expect> newExpects, @Nullable StagedIntents staged) {
            return with().writes(newWrites)
                    .expects(newExpects)
                    .spilled(null)
                    .intents(staged)
                    .build();
        }
    }

    enum CommitResult {
        COMMITTED,
        CONFLICT,
        /// The leader that granted the locks no longer leads.
        WRONG_TERM
    }
}
