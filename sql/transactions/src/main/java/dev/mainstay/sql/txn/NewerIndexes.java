package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The indexes that a transaction has built from rows which its fixed snapshot does not show. Its
/// queries must not use them; PostgreSQL's counterpart is `indcheckxmin`. Not thread-safe.
public final class NewerIndexes {

    /// @param storage the index's storage number
    /// @param revision that of the state from which the index was built
    public record Build(int table, int storage, long revision) {}

    private final Transaction transaction;
    private final ReplicatedStore store;
    private final List<Build> builds = new ArrayList<>(0);

    NewerIndexes(Transaction transaction, ReplicatedStore store) {
        this.transaction = transaction;
        this.store = store;
    }

    /// Notes that an index was built from the newest rows of a table that nobody else can write.
    ///
    /// @param from,to the keys of the table's rows
    public void noteBuild(int table, int storage, byte[] from, byte[] to) {
        if (transaction.isolation() == Isolation.READ_COMMITTED
                || transaction.privateRanges().contains(from)) {
            return;
        }
        try (var newest = store.open()) {
            long revision = newest.position().revision();
            // The DDL may run under a snapshot of its own, so the active view is not enough.
            for (var view : transaction.snapshots().openViews()) {
                if (differ(view, newest, from, to)) {
                    builds.add(new Build(table, storage, revision));
                    return;
                }
            }
        }
    }

    /// Returns whether two states have other rows between two keys.
    public static boolean differ(ReadView before, ReadView now, byte[] from, byte[] to) {
        if (before.position().revision() >= now.position().revision()) {
            return false;
        }
        try (var old = before.records(from, to, false);
                var current = now.records(from, to, false)) {
            while (old.next()) {
                Interrupts.check();
                if (!current.next()
                        || !Arrays.equals(old.key(), current.key())
                        || ReadSet.revision(old.value()) != ReadSet.revision(current.value())) {
                    return true;
                }
            }
            return current.next();
        }
    }

    /// Returns the builds that are newer than the active snapshot.
    public List<Build> afterSnapshot() {
        if (builds.isEmpty()) {
            return List.of();
        }
        long seen = transaction.snapshots().view().position().revision();
        return builds.stream().filter(build -> build.revision > seen).toList();
    }
}
