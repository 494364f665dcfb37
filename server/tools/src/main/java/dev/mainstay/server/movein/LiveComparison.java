package dev.mainstay.server.movein;

import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Compares the tables while the source takes writes, between two snapshots that show the same
/// transactions. The target stands still only while the snapshots are taken.
///
/// The source's snapshot is an ordinary one, and the commits that wait in the move's slot tell to
/// which LSN it belongs. A new slot would come with a snapshot and its LSN, but only after all open
/// transactions of the source's server have ended.
final class LiveComparison {
    private static final String BEGIN = "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY";
    private static final Duration POLL = Duration.ofMillis(50);

    /// Longer than the default `wal_sender_timeout`, for which a lost leader keeps the slot.
    private static final Duration SNAPSHOT_MAX = Duration.ofMinutes(2);

    private final ServerAddress source;
    private final ServerAddress target;
    private final Replication replication;
    private final Consumer<String> out;

    /// @param isRewritten whether TRUNCATE, which empties a table for older snapshots too, may
    ///   explain the difference
    private record Difference(Checksums sums, boolean isRewritten) {}

    LiveComparison(
            ServerAddress source,
            ServerAddress target,
            Replication replication,
            Consumer<String> out) {
        this.source = source;
        this.target = target;
        this.replication = replication;
        this.out = out;
    }

    /// Reports an error for each table that differs. Such a table is compared a second time, since
    /// a TRUNCATE, or a commit that waits for a standby, can spoil a pair of snapshots.
    void run(List<SourceTable> tables, Findings findings) {
        out.accept("Comparing the tables, while the source takes writes.");
        var suspects = List.copyOf(compare(tables).keySet());
        if (suspects.isEmpty()) {
            return;
        }
        out.accept("Comparing " + suspects.size() + " of the tables again.");
        compare(suspects)
                .forEach((table, difference) -> {
                    if (difference.isRewritten) {
                        out.accept(
                                table.name()
                                        + " keeps being truncated, and is compared only after the"
                                        + " cut-over.");
                    } else {
                        findings.error("table " + table.name(), "is " + difference.sums);
                    }
                });
    }

    private Map<SourceTable, Difference> compare(List<SourceTable> tables) {
        var differences = new LinkedHashMap<SourceTable, Difference>();
        try (var ofSource = new SqlConnection(source);
                var ofTarget = new SqlConnection(target)) {
            try (var pause = new SubscriptionPause(replication, target)) {
                pause.begin();
                pause.advanceTo(takeSnapshot(ofSource));
                ofTarget.execute(BEGIN + "; SELECT count(*) FROM pg_database");
            }
            var both = List.of(ofSource, ofTarget);
            both.forEach(one -> one.execute("SAVEPOINT unlocked"));
            for (var table : tables) {
                var sums = Checksums.of(table, ofSource, ofTarget);
                if (!sums.agree()) {
                    differences.put(table, new Difference(sums, isRewritten(table, ofSource)));
                }
                // The table's lock would stall the application's TRUNCATE until the end.
                both.forEach(one -> one.execute("ROLLBACK TO unlocked"));
            }
        }
        return differences;
    }

    /// Begins a transaction whose snapshot shows exactly the commits before the returned LSN.
    private String takeSnapshot(SqlConnection session) {
        var deadline = Deadline.in(SNAPSHOT_MAX);
        var obstacle = "the move's slot stays in use";
        while (deadline.park(POLL)) {
            session.execute(BEGIN);
            var snapshot = SourceSnapshot.parse(session.value("SELECT pg_current_snapshot()"));
            var commits = replication.waitingCommits();
            if (commits != null) {
                var lsn = snapshot.lsnAmong(commits);
                if (lsn != null) {
                    return lsn;
                }
                obstacle = "the source is so busy that its commits become visible out of order";
            }
            session.execute("ROLLBACK");
        }
        throw new MoveInFailure(
                "the tables cannot be compared, because %s: run the command again"
                        .formatted(obstacle));
    }

    private static boolean isRewritten(SourceTable table, SqlConnection snapshot) {
        return snapshot.isTrue(
                "SELECT relfilenode <> pg_relation_filenode(oid) FROM pg_class WHERE oid = "
                        + table.oid());
    }
}
