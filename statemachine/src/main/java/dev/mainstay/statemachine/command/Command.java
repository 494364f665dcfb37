package dev.mainstay.statemachine.command;

import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A state change in the replicated log, which every member applies identically. Anything that
/// needs a clock or a random number is decided before the proposal and written into the command.
///
/// Every command has an id and `since`, a revision that its sender saw before the first attempt.
/// Apply checks in this order: a `since` below the outcome floor or above the newest revision
/// yields [Verdict.Expired]; a known id yields its stored verdict; otherwise the command is
/// executed.
public sealed interface Command {

    TxnId id();

    long since();

    /// Applies a transaction's writes, unless one of `expects` fails or a key in `ranges` changed
    /// after revision `readAt`.
    ///
    /// @param lockTerm the term in which the transaction held its locks, or 0 if it needs none; the
    ///   commit fails in any other term
    /// @param parts the number of earlier [Stage] commands, whose `txn` is this id's `low`
    record Commit(
            TxnId id,
            long since,
            long readAt,
            long lockTerm,
            int parts,
            List<Write> writes,
            List<Expect> expects,
            List<KeyRange> ranges)
            implements Command {

        public Commit {
            writes = List.copyOf(writes);
            expects = List.copyOf(expects);
            ranges = List.copyOf(ranges);
        }

        public Commit(
                TxnId id,
                long since,
                long readAt,
                List<Write> writes,
                List<Expect> expects,
                List<KeyRange> ranges) {
            this(id, since, readAt, 0, 0, writes, expects, ranges);
        }
    }

    /// A part of a transaction that is too large for one command. It has no visible effect before
    /// its [Commit].
    ///
    /// @param txn the `low` of the commit's id
    /// @param part the part number, from 0
    record Stage(TxnId id, long since, long txn, int part, List<Write> writes, List<Expect> expects)
            implements Command {

        public Stage {
            writes = List.copyOf(writes);
            expects = List.copyOf(expects);
        }
    }

    /// Deletes the staged parts of a transaction that will not commit.
    record Unstage(TxnId id, long since, long txn) implements Command {}

    /// A part of a large transaction. Its expectations are checked at once, and a later change that
    /// breaks one of them aborts the transaction. Its writes have no visible effect before
    /// [CommitIntents].
    ///
    /// The verdict is Done or Conflict; PARTS_MISSING if the transaction was aborted; and
    /// REQUEST_TOO_LARGE if the expectations name too many large values, in which case the part may
    /// be sent again with fewer keys.
    ///
    /// @param txn a number that no other transaction uses
    /// @param part the number of the transaction's earlier parts, all of whose keys are lower
    record StageIntents(TxnId id, long since, long txn, int part, List<Intent> intents)
            implements Command {
        public StageIntents {
            intents = List.copyOf(intents);
            assert canStage(intents) : "a part of " + txn + " has no ascending SQL keys";
        }

        static boolean canStage(List<Intent> intents) {
            var last = Key.copyOf();
            for (var intent : intents) {
                if (intent.key().compareTo(last) <= 0 || !Keyspace.isSql(intent.key().bytes())) {
                    return false;
                }
                last = intent.key();
            }
            return !intents.isEmpty();
        }
    }

    /// A [Commit] that also makes the intents of `txn` visible, in the same revision. Its `parts`
    /// counts the [StageIntents].
    record CommitIntents(Commit commit, long txn) implements Command {
        @Override
        public TxnId id() {
            return commit.id();
        }

        @Override
        public long since() {
            return commit.since();
        }
    }

    /// Moves up to `keys` intents of a committed transaction to where all other versions are.
    /// Nothing changes for readers.
    record FoldIntents(TxnId id, long since, long txn, int keys) implements Command {}

    /// Deletes the intents of a transaction, unless it is committed.
    record DiscardIntents(TxnId id, long since, long txn) implements Command {}

    /// A [Commit] that also deletes a range of SQL rows that are no longer needed. The deletions
    /// are not recorded as changes, and no old versions are kept.
    record Purge(TxnId id, long since, List<Write> writes, List<Expect> expects, KeyRange range)
            implements Command {

        public Purge {
            writes = List.copyOf(writes);
            expects = List.copyOf(expects);
        }
    }

    /// Puts a run of rows that no other transaction can see yet, if the key `marker` exists. The
    /// marker is written again with its value. Rows that did not exist are not recorded as changes.
    record Ingest(TxnId id, long since, Key marker, IngestRows rows) implements Command {}

    /// An etcd Txn, evaluated at apply: runs `success` if all `compares` hold, else `failure`. The
    /// keys include their keyspace byte.
    record KvTxn(
            TxnId id, long since, List<KvCompare> compares, List<KvOp> success, List<KvOp> failure)
            implements Command {

        public KvTxn {
            compares = List.copyOf(compares);
            success = List.copyOf(success);
            failure = List.copyOf(failure);
        }
    }

    /// Grants a lease. `lease` is the number that the gateway chose or the client asked for, not 0.
    record GrantLease(TxnId id, long since, long lease, long ttlSeconds) implements Command {}

    /// Ends a lease and deletes its keys, in one revision.
    record RevokeLease(TxnId id, long since, long lease) implements Command {}

    /// Ends a lease whose deadline has passed on the leader of `term`. Fails in an entry of another
    /// term.
    record ExpireLease(TxnId id, long since, long term, long lease) implements Command {}

    /// Releases the versions older than `revision` for garbage collection, and raises the KV floor
    /// at least as far.
    record RaiseHistoryFloor(TxnId id, long since, long revision) implements Command {}

    /// An etcd Compact: reads and watches of KV keys below `revision` are refused from now on.
    record Compact(TxnId id, long since, long revision) implements Command {}

    /// Forgets the verdicts before `revision`, and refuses commands with an older `since` from now
    /// on.
    record RaiseOutcomeFloor(TxnId id, long since, long revision) implements Command {}

    /// Sets a replicated setting, or removes it if `value` is null. A non-null `expected` makes
    /// this a compare-and-set; an empty array expects the setting to be absent.
    record PutSetting(
            TxnId id, long since, String name, byte @Nullable [] value, byte @Nullable [] expected)
            implements Command {}

    /// Continues a state whose later commits may have been lost: the LSN and the revision jump
    /// ahead, as `Forks` explains. Also lifts the fence.
    ///
    /// @param micros the wall-clock time
    /// @param fence the value that the fence must have; null if there must be none
    record Fork(TxnId id, long since, long micros, byte @Nullable [] fence) implements Command {}

    /// Reserves an id that has not been applied yet, so that its transaction can never commit
    /// later.
    record VoidTxn(TxnId id, long since) implements Command {}

    /// Requests an incarnation number for a node that has started.
    record NodeStart(TxnId id, long since, String member) implements Command {}

    /// What a large transaction writes to one key, what it expects of the key, or both.
    record Intent(Key key, @Nullable Write write, @Nullable Expect expect) {}

    /// A put or a delete of one key.
    sealed interface Write {

        Key key();

        record Put(Key key, byte[] value) implements Write {}

        record Delete(Key key) implements Write {}
    }

    /// A condition on one key that must hold for the transaction to commit.
    sealed interface Expect {

        Key key();

        record Absent(Key key) implements Expect {}

        /// The key exists, in whatever version.
        record Present(Key key) implements Expect {}

        /// The key's newest version is still that of `revision`.
        record AtRevision(Key key, long revision) implements Expect {}

        /// The command with the id `predecessor` has committed, and the key's newest version is the
        /// one that this command wrote. An [Intent] cannot have this expectation.
        record WrittenBy(Key key, TxnId predecessor) implements Expect {}
    }
}
