package dev.mainstay.sql.system.function;

import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The functions of the extension `amcheck`. Unlike PostgreSQL's they accept an index of any
/// method, and a partitioned index. The store has no tree whose parents could be checked, so
/// `bt_index_parent_check` differs only in its lock.
final class AmcheckFunctions {

    private AmcheckFunctions() {}

    static void register(Builtins builtins) {
        builtins.many("bt_index_check", (call, a) -> check(call, a, false))
                .many("bt_index_parent_check", (call, a) -> check(call, a, true));
    }

    private static Object check(CallSite call, @Nullable Object[] arguments, boolean locksWriters) {
        var catalog = call.env().catalog();
        int oid = ((Long) Objects.requireNonNull(arguments[0])).intValue();
        var table = catalog.tableOfIndex(oid);
        if (table == null) {
            var relation = catalog.relation(oid);
            throw relation == null
                    ? SqlErrors.internal(
                            "could not open relation with OID " + Integer.toUnsignedString(oid))
                    : SqlErrors.wrongObjectType("\"" + relation.name() + "\" is not an index");
        }
        boolean isComplete = arguments.length > 1 && Objects.equals(arguments[1], true);
        for (var leaf : InheritanceTree.leaves(catalog, table)) {
            var index =
                    leaf.index(
                            table.isPartitioned()
                                    ? InheritanceTree.ownPart(catalog, leaf, oid)
                                    : oid);
            // The system catalogs are computed, and have no entries.
            if (index != null && leaf.isPopulated() && CatalogKeys.isUserDefined(leaf.oid())) {
                check(call.env(), leaf, index, isComplete, locksWriters);
            }
        }
        return "";
    }

    private static void check(
            Env env, Relation table, Index index, boolean isComplete, boolean locksWriters) {
        if (!index.isValid()) {
            throw SqlErrors.notSupported("cannot check index \"" + index.name() + "\"")
                    .withDetail("Index is not valid.");
        }
        var transaction = env.session().current().transaction();
        int mark = transaction.savepoints().mark();
        if (locksWriters && !env.session().backend().isStandby()) {
            transaction.tables().lock(table.oid(), TableLockMode.SHARE, LockWait.BLOCK);
        }
        // Index expressions may call functions of the table's owner.
        env.session()
                .identity()
                .runRestricted(
                        table.owner(),
                        () -> env.engine().indexChecks().check(table, index, isComplete));
        // As in PostgreSQL, a query that checks many indexes keeps none of their locks.
        transaction.savepoints().rollbackTo(mark);
        transaction.savepoints().release(mark);
    }
}
