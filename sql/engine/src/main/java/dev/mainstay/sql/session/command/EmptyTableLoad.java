package dev.mainstay.sql.session.command;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.copy.CopySource;
import dev.mainstay.sql.copy.PrefetchedSource;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.session.Engine;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.service.LoadedKeySignals;
import dev.mainstay.sql.session.service.OpenSnapshots;
import dev.mainstay.sql.session.subscription.SubscriptionClient;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.LoadLocks;
import dev.mainstay.statemachine.tuning.Thresholds;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lets a large COPY load an empty table by the bulk path, where no other session can tell. Serves
/// one COPY, on its session's thread.
///
/// The COPY fills new storage, whose rows are sent ahead of the commit. At its end the new storage
/// replaces the table's, and other writers wait for the commit that follows at once. If another
/// transaction has written the table or may yet do so by its old descriptor, the rows are inserted
/// into the table's own storage instead.
///
/// The keys in the new storage are not locked. So if the table has a unique or exclusion
/// constraint, the COPY keeps other writers out ([LoadLocks]), and polls whether one waits, also
/// while its client is idle. If one does, the COPY *converts*: it has every member treat the loaded
/// keys as locked ([LoadedKeySignals]), admits the writer, inserts its rows into the table's own
/// storage, and goes on as an ordinary COPY.
final class EmptyTableLoad {

    /// A load of more bytes than this takes the bulk path.
    private static final int MUCH = Thresholds.of(4 << 20, 16);

    /// So many bytes are read ahead while other writers can still take their keys. PostgreSQL
    /// buffers the first 1,000 rows in the same way.
    private static final int FEW = Thresholds.of(1_000, 4);

    private static final int POLL_MILLIS = 20;

    private final SessionContext context;
    private final Relation table;
    private final CopySource client;
    private final PrefetchedSource source;
    private final LoadLocks locks;
    private final boolean isSubscription;

    /// The storage that takes the rows; null before the bulk path begins, and after a conversion.
    private Engine.@Nullable NewStorage storage;

    private boolean excludesWriters;
    private boolean hasWaiter;
    private Deadline nextPoll = Deadline.in(Duration.ofMillis(POLL_MILLIS));

    EmptyTableLoad(SessionContext context, Relation table, CopySource client) {
        this.context = context;
        this.table = table;
        this.client = client;
        source = new PrefetchedSource(client);
        locks = new LoadLocks(context.transaction());
        isSubscription = context.client instanceof SubscriptionClient;
    }

    /// Returns the client's data, from which the rows for [#run] must be parsed.
    CopySource source() {
        return (into, from, length) -> {
            if (excludesWriters && !source.hasAhead() && !awaitClient()) {
                convert();
            }
            return source.read(into, from, length);
        };
    }

    /// Loads the table, by the bulk path if that is possible. Returns the number of rows.
    long run(List<Integer> columns, Rows rows, @Nullable Expression where) {
        var engine = context.engine();
        var begun = isPossible() && source.isLongerThan(FEW) ? begin(columns, where) : null;
        if (begun == null) {
            admitWriters();
            return engine.load(table, columns, rows, where, context.work());
        }
        storage = begun;
        var parts = new SplitRows(rows);
        // A client's COPY is not sorted, because it must name the line of a duplicate key.
        long count =
                isSubscription
                        ? engine.loadSorted(begun.table(), columns, rows, context.work())
                        : engine.load(begun.table(), columns, parts, where, context.work());
        if (storage == null) {
            begun.discard();
            count += engine.load(table, columns, parts, where, context.work());
        }
        return count;
    }

    /// Returns whether the rows could be loaded without the table's triggers and foreign keys.
    private boolean isPossible() {
        boolean isReplica = context.env.isReplicaSession();
        return table.kind() == RelationKind.TABLE
                && (isSubscription || (!context.block.isOpen() && !context.isInMultiStatementQuery))
                && context.transaction().isolation() == Isolation.READ_COMMITTED
                && table.triggers().stream().noneMatch(trigger -> trigger.isEnabled(isReplica))
                && (isSubscription || table.indexes().stream().noneMatch(table::isDeferrable))
                && (isReplica || !hasForeignKeys())
                && !context.transaction().deferred().isPendingFor(table.oid())
                && !context.backend.hasCursorOn(table.oid());
    }

    private boolean hasForeignKeys() {
        return table.constraints().stream().anyMatch(constraint -> constraint.foreign() != null)
                || !context.view().referencing(table.oid()).isEmpty();
    }

    /// Returns the storage to load, or null if the COPY must write the table's own.
    private Engine.@Nullable NewStorage begin(List<Integer> columns, @Nullable Expression where) {
        var engine = context.engine();
        if (!engine.allowsNewStorage(table, columns, where, context.work())
                || OpenSnapshots.ofNode(context.node).hasFixed(context.databaseOid)) {
            return null;
        }
        // A subscription keeps its rows in a sorter, from which it cannot convert.
        if (!isSubscription
                && table.indexes().stream().anyMatch(one -> one.isUnique() || one.isExclusion())) {
            excludesWriters = locks.excludeWriters(table.oid());
            if (!excludesWriters) {
                return null;
            }
        }
        // A writer that waits is admitted after the rows that were read ahead.
        boolean isWanted = source.isLongerThan(MUCH, this::awaitClient) || hasWaiter;
        // A writer may have committed before the lock was granted.
        return isWanted && engine.allowsNewStorage(table, columns, where, context.work())
                ? engine.newStorage(table, context.work())
                : null;
    }

    /// Waits for the client's next bytes. Returns false if a writer waits for this COPY.
    private boolean awaitClient() {
        while (!pollForWaiter()) {
            if (!excludesWriters || client.await(POLL_MILLIS)) {
                return true;
            }
        }
        return false;
    }

    private boolean pollForWaiter() {
        if (excludesWriters && !hasWaiter && nextPoll.hasPassed()) {
            hasWaiter = locks.hasWaiter(table.oid());
            nextPoll = Deadline.in(Duration.ofMillis(POLL_MILLIS));
        }
        return hasWaiter;
    }

    /// Leaves the bulk path. May run in the middle of a row that is being parsed.
    private void convert() {
        var loaded = requireNonNull(storage);
        storage = null;
        if (!excludesWriters) {
            loaded.insertRows();
            return;
        }
        var signals = new LoadedKeySignals(context, table, loaded.table());
        try {
            if (signals.tryAdd()) {
                admitWriters();
            }
            loaded.insertRows();
            admitWriters();
        } finally {
            signals.withdraw();
        }
    }

    private void admitWriters() {
        if (excludesWriters) {
            locks.admitWriters(table.oid());
            excludesWriters = false;
        }
    }

    /// Makes the rows that [#run] has loaded those of the table.
    void finish() {
        var loaded = storage;
        if (loaded != null && !trySwap(loaded)) {
            convert();
            loaded.discard();
        }
        admitWriters();
    }

    /// A transaction with a fixed snapshot prevents the swap, because it could get 40001 if it
    /// wrote a table whose storage is newer than its snapshot: see `AnnouncedSwaps`.
    private boolean trySwap(Engine.NewStorage loaded) {
        locks.beginSwap();
        var open = OpenSnapshots.beforeSwap(context.node, context.engineServices.cluster());
        boolean isSwapped =
                !open.hasFixed(context.databaseOid)
                        && loaded.tryInstall(() -> context.beginStatement(true));
        if (!isSwapped) {
            locks.cancelSwap();
        }
        return isSwapped;
    }

    /// The rows of the COPY, which end once at the conversion and then go on.
    private final class SplitRows implements Rows.Once {
        private final Rows all;
        private boolean isSplit;

        /// Whether `first`, the row that was being read at the conversion, is due.
        private boolean isFirstDue;

        private @Nullable Object @Nullable [] first;

        SplitRows(Rows all) {
            this.all = all;
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            if (isFirstDue) {
                isFirstDue = false;
                return first;
            }
            var row = all.next();
            if (isSplit || storage != null) {
                return row;
            }
            isSplit = true;
            isFirstDue = true;
            first = row;
            return null;
        }

        @Override
        public void close() {}
    }
}
