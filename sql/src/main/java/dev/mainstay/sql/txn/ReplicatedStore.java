package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.feed.Feed;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The replicated store as transactions need it: what the node puts under [Database]. Blocking, any
/// thread. Failures are `SqlException`s: 57P03 when nothing can be proven or proposed now, 08007
/// when the outcome is unknown.
public interface ReplicatedStore {

    /// A view that is as new as it must be; waits for it.
    ReadView open(Recency recency);

    /// Waits until this node has all that was acknowledged, as a strict read does, but gives up
    /// after a moment, and at once if no leader is known.
    default void tryCatchUp() {
        open(Recency.STRICT).close();
    }

    /// Whether every member of the cluster knows the feature. Once true, the answer stays true.
    /// Does not wait.
    boolean allows(Feature feature);

    /// Waits until the members of a new cluster have agreed on a format with SQL; 57P03 if they do
    /// not.
    default void awaitFormat() {}

    /// Of views that are no newer than they must be.
    ReplayControl replay();

    /// The newest state that this node has.
    ReadView open();

    /// A state that a transaction of another node has exported, read there; null if none that
    /// answers has one of this name. This node shows at least the same afterwards.
    default @Nullable ReadView exportedElsewhere(String name) {
        return null;
    }

    /// What was committed, in the order of the log.
    Feed feed();

    /// Bytes of applied commands: the same number for the same state on every node.
    long lsn();

    /// One key as this node has it now: a revision of 8 bytes, then the value.
    byte @Nullable [] record(byte[] key);

    /// Whether a key that existed at `revision` has never been deleted since.
    boolean hasLasted(byte[] key, long revision);

    /// Roughly how many bytes the keys `from <= key < to` take here.
    long sizeOf(byte[] from, byte[] to);

    /// A fresh number for a transaction, as `pg_current_xact_id()` shows it.
    long newId();

    /// What the log says of a transaction, as this node knows it now.
    @Nullable TransactionStatus status(TxnId id);

    /// The term in which this node leads; 0 while another does, or nobody. The same number means
    /// that nobody else has led meanwhile.
    long term();

    /// Whether this node does not lead, and so refuses writes with 25006.
    default boolean isStandby() {
        return term() == 0;
    }

    /// The term of the last leader before this node, which leads in `term`; 0 if that is not known.
    long termBefore(long term);

    /// Has all other members that answer reclaim their locks from this node, which has just begun
    /// to lead in `term`. Returns when they are done, or too slow.
    void awaitReclaims(long term);

    /// Whether [#status] still knows all that was decided after this revision.
    boolean remembersOutcomesSince(long revision);

    /// A new owner in the lock table of the leader, while that is another node. Waits for a leader;
    /// 57P03 if there is none.
    ///
    /// @param session the process id of the owner
    LockOwner placeElsewhere(int session);

    /// The sessions that a session waits for, as the leader knows them; empty if none answers.
    List<Integer> blockersElsewhere(int session);

    /// See [Database#countElsewhere].
    byte[] countElsewhere(byte[] question);

    /// Waits until the standbys that the rule names have everything committed here so far. Returns
    /// false if the wait was given up.
    ///
    /// @param goesOn polled during the wait; false gives up
    boolean awaitCopies(SyncStandbyRule copies, BooleanSupplier goesOn);

    /// Records how long one commit spent in all its calls of [#awaitCopies].
    default void waitedForCopies(long nanos) {}

    /// Waits until this node shows what it knew to be committed when it was called.
    void catchUp();

    /// Sees to it that a transaction can never commit, unless it already has; answers which. Null
    /// if that is forgotten, 57P03 if it cannot be done now.
    @Nullable TransactionStatus annul(TxnId id);

    /// Proposes the effects and waits until they are applied here. `conflict` and `committed` are
    /// values, since both happen to correct programs. 08007 names the id of the effects, so they
    /// must be those of a client's own transaction.
    Answer commitForClient(Effects effects);

    /// As [#commitForClient], for what the engine writes on its own behalf, such as a block of a
    /// sequence or a part of a load. Never fails with 08007.
    default Answer commit(Effects effects) {
        return InternalCommits.run(() -> commitForClient(effects));
    }

    /// As [#commit], for effects that only a change of leader can refuse. Returns null if this
    /// node, leading in their `lockTerm`, has given them their place in the log before they were
    /// decided; then `over` hears once, on any thread, what became of them, and must not block.
    default @Nullable Answer commitEarly(
            Effects effects, SessionAsyncCommits.Author author, Consumer<TransactionStatus> over) {
        return commitForClient(effects);
    }

    /// What a transaction wants to write, and what it relied on.
    ///
    /// @param id under which the log remembers it
    /// @param readAt ranges must not have changed since this revision
    /// @param lockTerm the commit is void in another term; 0: in none
    /// @param purged rows that nobody needs any more, and that go with the commit; alone: such
    ///   effects rely on no range and no term
    /// @param timeoutMillis how long a majority is waited for; 0: as long as is usual on this node
    record Effects(
            TxnId id,
            long readAt,
            long lockTerm,
            List<Write> writes,
            List<Expect> expects,
            List<KeyRange> ranges,
            @Nullable KeyRange purged,
            long timeoutMillis) {

        Effects(
                TxnId id,
                long readAt,
                long lockTerm,
                List<Write> writes,
                List<Expect> expects,
                List<KeyRange> ranges) {
            this(id, readAt, lockTerm, writes, expects, ranges, null, 0);
        }

        /// Under a number of [#newId].
        static Effects purging(KeyRange range, long id, List<Write> writes, List<Expect> expects) {
            return new Effects(new TxnId(0, id), 0, 0, writes, expects, List.of(), range, 0);
        }

        /// Under a transaction's number, as [#newId] gives it.
        Effects(
                long id,
                long readAt,
                long lockTerm,
                List<Write> writes,
                List<Expect> expects,
                List<KeyRange> ranges) {
            this(new TxnId(0, id), readAt, lockTerm, writes, expects, ranges);
        }

        /// Writes of their own, under a number of [#newId].
        Effects(long id, List<Write> writes, List<Expect> expects) {
            this(id, 0, 0, writes, expects, List.of());
        }

        Effects under(TxnId other, long term) {
            return new Effects(other, readAt, term, writes, expects, ranges);
        }

        Effects within(long millis) {
            return new Effects(id, readAt, lockTerm, writes, expects, ranges, purged, millis);
        }
    }

    enum Answer {
        COMMITTED,
        CONFLICT,
        /// The leader in whose term the locks were held leads no longer.
        WRONG_TERM
    }
}
