package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.change.ChangeLogSwitch;
import dev.mainstay.sql.ddl.DdlContext;
import dev.mainstay.sql.ddl.DdlRunner;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.TableRebuild;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/// Replaces the storage of an empty table in two steps, so that the table need not be locked while
/// the new storage is filled.
public final class StorageSwap {

    private StorageSwap() {}

    /// Returns a copy of a table's descriptor with new storage numbers, which only this transaction
    /// knows. Takes no lock, and leaves the catalog as it is.
    public static Relation prepare(Relation table, DdlContext context) {
        var prepared = new AtomicReference<Relation>();
        DdlRunner.run(
                context,
                ddl -> {
                    prepared.set(new TableRebuild(ddl).renumbered(new RelationDraft(table)));
                    ddl.beginStorage(Objects.requireNonNull(prepared.get()));
                    return -1;
                });
        return Objects.requireNonNull(prepared.get());
    }

    /// Stores the prepared descriptor. The caller holds the empty table in EXCLUSIVE mode, so its
    /// readers go on. Returns false, and changes nothing, if DDL has changed the table meanwhile,
    /// or if a slot would take the new storage for a TRUNCATE.
    public static boolean install(Relation table, Relation prepared, DdlContext context) {
        long installed =
                DdlRunner.run(
                        context,
                        ddl -> {
                            if (!table.equals(ddl.view().relation(table.oid()))
                                    || ChangeLogSwitch.isIncomplete(context.transaction())) {
                                return 0;
                            }
                            ddl.lock(table, TableLockMode.EXCLUSIVE);
                            new TableRebuild(ddl).replace(table, prepared);
                            return 1;
                        });
        return installed == 1;
    }

    /// Gives up the prepared storage.
    public static void discard(Relation prepared, DdlContext context) {
        DdlRunner.run(
                context,
                ddl -> {
                    new TableRebuild(ddl).discard(prepared);
                    return -1;
                });
    }
}
