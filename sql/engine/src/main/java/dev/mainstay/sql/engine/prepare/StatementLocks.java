package dev.mainstay.sql.engine.prepare;

import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.query.TableUse;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;

/// The locks that a statement takes on its tables and views before it runs, in PostgreSQL's modes.
public record StatementLocks(List<Lock> locks) {
    static final StatementLocks NONE = new StatementLocks(List.of());

    record Lock(int relation, int mode) {}

    /// Lists the locks, with written tables first as in PostgreSQL. Built-in relations never change
    /// and temporary ones are private, so neither is locked.
    public static StatementLocks of(List<TableUse> accesses, CatalogView catalog) {
        var locks = new LinkedHashSet<Lock>();
        for (boolean isWritten : new boolean[] {true, false}) {
            for (var access : accesses) {
                if ((access.purpose() == TableUse.Purpose.WRITE) == isWritten
                        && isShared(access.relation(), catalog)) {
                    locks.add(new Lock(access.relation(), mode(access.purpose())));
                }
            }
        }
        return locks.isEmpty() ? NONE : new StatementLocks(List.copyOf(locks));
    }

    StatementLocks and(StatementLocks later) {
        return later.locks.isEmpty()
                ? this
                : new StatementLocks(
                        Stream.concat(locks.stream(), later.locks.stream()).distinct().toList());
    }

    /// Lists the locks of a statement whose analysis has failed after it named these relations.
    static StatementLocks ofNamed(
            PreparableStmt statement, Collection<Integer> relations, CatalogView catalog) {
        var written =
                switch (statement) {
                    case PreparableStmt.InsertStmt insert -> insert.relation().relname();
                    case PreparableStmt.UpdateStmt update -> update.relation().relname();
                    case PreparableStmt.DeleteStmt delete -> delete.relation().relname();
                    case PreparableStmt.MergeStmt merge -> merge.relation().relname();
                    default -> null;
                };
        var locks = new ArrayList<Lock>();
        for (int oid : relations) {
            var relation = catalog.relation(oid);
            if (relation != null && isShared(oid, catalog)) {
                boolean isWritten = relation.name().equals(written);
                locks.add(
                        new Lock(
                                oid,
                                mode(isWritten ? TableUse.Purpose.WRITE : TableUse.Purpose.READ)));
            }
        }
        return new StatementLocks(locks);
    }

    private static boolean isShared(int oid, CatalogView catalog) {
        var relation = catalog.relation(oid);
        return CatalogKeys.isUserDefined(oid) && relation != null && relation.session() == 0;
    }

    static int mode(TableUse.Purpose purpose) {
        return switch (purpose) {
            case READ -> TableLockMode.ACCESS_SHARE;
            case LOCK_ROWS -> TableLockMode.ROW_SHARE;
            case WRITE -> TableLockMode.ROW_EXCLUSIVE;
        };
    }

    /// Takes the locks up to the first that is not free. Returns whether it has taken all.
    public boolean takeIfFree(Transaction transaction) {
        return locks.stream()
                .allMatch(lock ->
                        transaction.tables().lock(lock.relation, lock.mode, LockWait.NEVER));
    }

    /// Takes the locks. Returns false if DDL has changed one of the tables since the snapshot.
    ///
    /// @param mayReadOld whether to ignore such a change of a table that is only read
    public boolean take(Transaction transaction, boolean mayReadOld) {
        var tables = transaction.tables();
        for (var lock : locks) {
            boolean isCurrent =
                    lock.mode == TableLockMode.ACCESS_SHARE
                            ? tables.lockForReading(lock.relation) || mayReadOld
                            : tables.lockForRows(lock.relation, lock.mode);
            if (!isCurrent) {
                return false;
            }
        }
        return true;
    }
}
