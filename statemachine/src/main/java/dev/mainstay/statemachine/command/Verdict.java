package dev.mainstay.statemachine.command;

import dev.mainstay.statemachine.mvcc.Key;

/// The state machine's decision on a [Command]. Verdicts are part of the replicated state, and so
/// are deterministic.
public sealed interface Verdict {

    /// The command changed keys at `revision`. `branch` is false if a KvTxn's compares failed, or
    /// if a lease has keys left and must be ended again.
    record Committed(long revision, boolean branch) implements Verdict {}

    /// The command succeeded without changing a key. `revision` was the newest at that moment.
    record Done(long revision, boolean branch) implements Verdict {}

    /// A key that a Commit depends on has changed.
    record Conflict(Key key, long changedAt) implements Verdict {}

    /// The command broke a rule, and changed nothing.
    record Failed(Failure failure, long revision) implements Verdict {}

    /// A [Command.VoidTxn] took the id before its command arrived.
    record Voided(long revision) implements Verdict {}

    /// The command's `since` is below the outcome floor or in the future, so it is unknown whether
    /// an earlier attempt was applied. Never stored.
    record Expired(long floor) implements Verdict {}

    /// The command was not applied, because its entry already changes too much. This verdict is not
    /// stored, so the command can be proposed again under the same id.
    record Postponed(long revision) implements Verdict {}

    /// Answers [Command.NodeStart].
    record Started(int incarnation, long revision) implements Verdict {}

    /// The order is part of the log format.
    enum Failure {
        LEASE_NOT_FOUND,
        LEASE_EXISTS,
        KEY_NOT_FOUND,
        COMPACTED,
        FUTURE_REVISION,
        /// An ExpireLease, or a Commit with a `lockTerm`, arrived in an entry of another term.
        WRONG_TERM,
        /// PutSetting whose expectation did not hold.
        SETTING_CHANGED,
        DUPLICATE_KEY,
        /// The command would overwrite or delete more than a member can hold in memory.
        REQUEST_TOO_LARGE,
        /// A commit's staged parts were already deleted as abandoned, or its intents because
        /// another transaction broke one of their expectations.
        PARTS_MISSING
    }
}
