package dev.mainstay.sql.ddl.dispatch;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlContext;
import dev.mainstay.sql.ddl.DdlRunner;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.IndexStorage;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.dependency.ObjectRemoval;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.Phases;
import dev.mainstay.sql.service.Progress;
import dev.mainstay.sql.table.rewrite.IndexValidation;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The transactions that build or drop one index while its table is in use.
///
/// An index is *ready* if writers maintain it, and *valid* if queries may use it. A writer acts on
/// the descriptor that it saw when it locked the table. So after a change of these flags, the next
/// phase first waits for the transactions that had the table locked by then.
///
/// Queries need no such wait before the index becomes valid, because a query uses only the indexes
/// that are valid in its own snapshot.
final class IndexPhases {

    /// How long writers may queue behind a phase that waits to lock them out.
    private static final long LOCK_MILLIS = 500;

    /// The work of one phase.
    interface Step {
        void run(DdlStatement ddl, Relation table, Index index);
    }

    private final Phases phases;
    private final Supplier<DdlContext> context;
    private final @Nullable String command;

    private int tableOid;
    private int indexOid;

    /// The index as the last committed phase has left it, and as the running phase leaves it.
    private @Nullable Index committed;

    private @Nullable Index written;

    /// Not null between the build and the end of the validation.
    private @Nullable IndexValidation validation;

    /// @param command the name under which the progress is shown; null to show none
    IndexPhases(Phases phases, Supplier<DdlContext> context, @Nullable String command) {
        this.phases = phases;
        this.context = context;
        this.command = command;
    }

    /// Runs the first phase, which returns the index's oid. Returns false if that is 0.
    boolean begin(ToLongFunction<DdlStatement> first) {
        inPhase(ddl -> {
            indexOid = (int) first.applyAsLong(ddl);
            var table = ddl.view().tableOfIndex(indexOid);
            tableOid = table == null ? 0 : table.oid();
        });
        return indexOid != 0;
    }

    private void inPhase(Consumer<DdlStatement> work) {
        phases.run(() ->
                DdlRunner.run(
                        context.get(),
                        ddl -> {
                            work.accept(ddl);
                            var table = ddl.view().tableOfIndex(indexOid);
                            written = table == null ? null : table.index(indexOid);
                            return -1;
                        }));
        committed = written;
    }

    /// Runs a later phase. The session may have lost its table lock to a change of leader, so the
    /// phase checks that no other DDL has touched the index's entries.
    void run(Step step) {
        inPhase(ddl -> {
            var table = ddl.view().relation(tableOid);
            var index = table == null ? null : table.index(indexOid);
            var expected = Objects.requireNonNull(committed);
            if (table == null
                    || index == null
                    || index.storage() != expected.storage()
                    || index.isReady() != expected.isReady()
                    || index.isValid() != expected.isValid()) {
                throw disturbed();
            }
            ddl.lockForSession(table);
            // A transaction with an id may keep its snapshot for as long as a scan takes.
            var _ = ddl.context.transaction().id();
            step.run(ddl, table, index);
        });
    }

    /// Runs a short phase while the table has no writers. If they do not end soon, the phase lets
    /// the queued writers pass, and tries again.
    void runWithoutWriters(Step step) {
        boolean[] isDone = {false};
        while (!isDone[0]) {
            await(TableLockMode.AWAIT_WRITERS, "waiting for old snapshots");
            run((ddl, table, index) -> {
                isDone[0] = lockOutWriters(ddl, table);
                if (isDone[0]) {
                    step.run(ddl, table, index);
                }
            });
        }
    }

    private static boolean lockOutWriters(DdlStatement ddl, Relation table) {
        var transaction = ddl.context.transaction();
        transaction.tables().releaseSessionLocks();
        transaction.locks().setTimeoutMillis(LOCK_MILLIS);
        try {
            ddl.lock(table, TableLockMode.SHARE);
            return true;
        } catch (SqlException e) {
            if (e.state() != SqlState.LOCK_NOT_AVAILABLE) {
                throw e;
            }
            return false;
        }
    }

    static SqlException disturbed() {
        return SqlErrors.wrongState("the index was changed by another session")
                .withDetail("The statement lost its table lock when the leader changed.");
    }

    void change(UnaryOperator<Index> change) {
        run((ddl, table, _) -> {
            var _ = change(ddl, table, indexOid, change);
        });
    }

    /// Stores a table with a changed index, and returns the table.
    static Relation change(DdlStatement ddl, Relation table, int oid, UnaryOperator<Index> change) {
        var known = Objects.requireNonNull(table.index(oid));

        var draft = new RelationDraft(table);
        draft.indexes.set(table.indexes().indexOf(known), change.apply(known));
        var changed = draft.build();
        ddl.put(changed);
        return changed;
    }

    /// Makes an empty index ready and complete. The entries are built from a snapshot, as fast as
    /// an ordinary index, and then corrected for the rows that have changed since.
    void build() {
        await(TableLockMode.AWAIT_WRITERS, "waiting for writers before build");
        try {
            run(this::fill);
            await(TableLockMode.AWAIT_WRITERS, "waiting for writers before validation");
            var check = Objects.requireNonNull(validation);
            do {
                run((ddl, table, index) -> {
                    if (!check.hasBegun()) {
                        show(ddl.context, "index validation: scanning table");
                    }
                    ddl.identity()
                            .runRestricted(
                                    table.owner(),
                                    () -> check.repairSome(ddl.rewriteContext(), table, index));
                });
            } while (check.advance());
        } finally {
            endValidation();
        }
    }

    /// Checks all rows against the exclusion constraint of a copy that [#build] has completed. The
    /// writers that begin from now on find their conflicts in the copy themselves.
    void checkExclusion() {
        await(TableLockMode.AWAIT_WRITERS, "waiting for writers before validation");
        run((ddl, table, copy) -> {
            show(ddl.context, "index validation: scanning table");
            ddl.identity()
                    .runRestricted(
                            table.owner(),
                            () -> ddl.rewrite().checkExclusion(ddl.rewriteContext(), table, copy));
        });
    }

    private void fill(DdlStatement ddl, Relation table, Index empty) {
        endValidation();
        // Under a new storage number the entries are private until the commit.
        var changed =
                change(
                        ddl,
                        table,
                        indexOid,
                        index -> IndexStorage.withNew(index, ddl.newOid(), ddl).withIsReady(true));
        var transactions = ddl.context.transactions();
        var snapshot =
                transactions.exported(transactions.exportSnapshot(ddl.context.transaction()));
        validation = new IndexValidation(transactions, Objects.requireNonNull(snapshot));
        var index = Objects.requireNonNull(changed.index(empty.oid()));
        ddl.fill(changed, index, Objects.requireNonNull(command));
        validation.noteBuilt(ddl.context.transaction());
    }

    private void endValidation() {
        if (validation != null) {
            validation.close();
            validation = null;
        }
    }

    /// Drops an index that is no longer valid.
    void drop() {
        await(TableLockMode.AWAIT_ALL, "waiting for readers before marking dead");
        change(index -> index.withIsReady(false));
        await(TableLockMode.AWAIT_ALL, "waiting for readers before dropping");
        run((ddl, _, _) -> new ObjectRemoval(ddl).dropUnusedIndex(indexOid));
    }

    /// Only waits for the transactions that a rebuild waits for, since the index needs none.

    void awaitUsers(int table, int index) {
        tableOid = table;
        indexOid = index;
        await(TableLockMode.AWAIT_WRITERS, "waiting for writers before build");
        await(TableLockMode.AWAIT_ALL, "waiting for readers before marking dead");
    }

    private void await(int mode, String phase) {
        phases.run(() -> {
            var now = context.get();
            show(now, phase);
            var _ = now.transaction().id();
            now.transaction().tables().awaitHolders(tableOid, mode);
        });
    }

    private void show(DdlContext now, String phase) {
        if (command != null) {
            now.env()
                    .session()
                    .progress()
                    .begin(new Progress.Task(command, tableOid, indexOid, phase));
        }
    }
}
