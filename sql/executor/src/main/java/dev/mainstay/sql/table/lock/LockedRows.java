package dev.mainstay.sql.table.lock;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.kind.LockStrength;
import dev.mainstay.sql.kind.LockWaitPolicy;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.Recheck;
import dev.mainstay.sql.table.layout.TableLayouts;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.RowLockMode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs the locking clauses of SELECT, such as FOR UPDATE. PostgreSQL's counterpart is
/// `nodeLockRows.c`.
public final class LockedRows implements Rows {

    private final Rows input;
    private final List<RowLock> locks = new ArrayList<>();
    private final List<RowLockMode> strengths = new ArrayList<>();
    private final List<Recheck.Table> tables;
    private final RecheckRun recheck;

    /// See [#expect].
    private long expected;

    public LockedRows(Plan.LockRows plan, TableLayouts layouts, Execution execution) {
        var rows = execution.open(plan.input());
        boolean skips =
                plan.locks().stream()
                        .anyMatch(lock -> lock.waitPolicy() == LockWaitPolicy.SKIP_LOCKED);
        input =
                execution.prefetchesLocks() && (!skips || plan.locks().size() == 1)
                        ? new LockingReadAhead(
                                rows,
                                execution.transaction(),
                                row -> locksOf(plan, row, execution),
                                skips)
                        : rows;
        for (var lock : plan.locks()) {
            locks.add(
                    new RowLock(
                            lock.table(), layouts, lock.keyColumn(), lock.waitPolicy(), execution));
            strengths.add(strength(lock.strength()));
        }
        tables = plan.recheck().tables();
        recheck = new RecheckRun(plan.recheck(), locks, execution);
    }

    private static List<LockRequest> locksOf(
            Plan.LockRows plan, @Nullable Object[] row, Execution execution) {
        var requests = new ArrayList<LockRequest>(1);
        for (var lock : plan.locks()) {
            if (row[lock.keyColumn()] instanceof byte[] key) {
                execution.transaction().prefetch.add(key, strength(lock.strength()), requests);
            }
        }
        return requests;
    }

    static RowLockMode strength(LockStrength clause) {
        return switch (clause) {
            case UPDATE -> RowLockMode.UPDATE;
            case NO_KEY_UPDATE -> RowLockMode.NO_KEY_UPDATE;
            case SHARE -> RowLockMode.SHARE;
            case KEY_SHARE -> RowLockMode.KEY_SHARE;
        };
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (true) {
            @Nullable Object @Nullable [] read = input.next();
            if (read == null) {
                return null;
            }
            @Nullable Object @Nullable [] row = lock(read);
            if (row != null) {
                if (expected > 0) {
                    expect(expected - 1);
                }
                return row;
            }
        }
    }

    @Override
    public void expect(long count) {
        expected = count;
        if (input instanceof LockingReadAhead ahead) {
            ahead.expect(count);
        }
    }

    /// Locks the row of every table, and then rechecks the newest versions together. Returns null
    /// if the statement skips this row.
    private @Nullable Object @Nullable [] lock(@Nullable Object[] read) {
        boolean isChanged = false;
        for (int i = 0; i < locks.size(); i++) {
            switch (locks.get(i).lockAndRecord(read, strengths.get(i))) {
                case UNCHANGED -> {}
                case CHANGED -> isChanged = true;
                case DELETED -> {
                    if (!tables.get(i).isNullable()) {
                        return null;
                    }
                    isChanged = true;
                }
                case SELF_MODIFIED, BUSY -> {
                    return null;
                }
            }
        }
        return isChanged ? recheck.run(read) : read;
    }

    @Override
    public void rewind() {
        input.rewind();
    }

    @Override
    public void close() {
        locks.forEach(RowLock::close);
        input.close();
    }
}
