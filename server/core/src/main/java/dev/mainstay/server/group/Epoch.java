package dev.mainstay.server.group;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.statemachine.mvcc.Position;

/// A period in which one cluster may write a database. The first epoch has the number 1 and no
/// record.
///
/// @param number higher than that of the epoch before. It skips the numbers that rivals have
///   claimed
/// @param holder identifies the cluster's claim in the archive; 0 if the epoch is never claimed,
///   because it begins a database or a release up to 0.4 has begun it
/// @param id for a promotion, the random id of its timeline; otherwise the id of the cluster that
///   the state is from
/// @param rank orders two rivals that share no claims: the term of a promotion's entry, or the time
///   of a restore or a recovery in Unix milliseconds
/// @param fork the last entry before the epoch; none for a restore of release 0.4
/// @param fence the id of the fence under which the state was at a promotion; 0 for none
public record Epoch(
        long number, Cause cause, long holder, long id, long rank, LogPosition fork, long fence) {

    /// The command that begins an epoch. The names are stored.
    public enum Cause {
        PROMOTION,
        /// `site resume --force`, by which a fenced primary takes its database back.
        RESUMPTION,
        /// `recover --replace`.
        RECOVERY,
        /// `restore --replace`.
        REPLACEMENT,
        /// A restore of a release up to 0.5 whose operator has not said what it is for.
        RESTORE,
        COPY;

        public boolean createsCluster() {
            return this != PROMOTION && this != RESUMPTION;
        }

        /// Returns whether the operator has said that the new cluster replaces the old one.
        public boolean replacesCluster() {
            return this == RECOVERY || this == REPLACEMENT;
        }
    }

    /// Returns the fork of an epoch that begins after a state.
    public static LogPosition forkAfter(Position state) {
        return new LogPosition(state.term(), new LogIndex(state.index()));
    }
}
