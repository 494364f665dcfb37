package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.txn.Isolation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lets a large COPY load an empty table by the bulk path, where no other session can tell.
///
/// The COPY fills new storage, whose rows are sent ahead of the commit, and holds only its usual
/// lock. At its end the new storage replaces the table's, and other writers wait for the commit
/// that follows at once. If another transaction has written the table or may yet do so by its old
/// descriptor, the rows are inserted into the table's own storage instead.
final class EmptyTableLoad {

    private final SessionContext context;

    EmptyTableLoad(SessionContext context) {
        this.context = context;
    }

    /// Returns whether the rows of a table could be loaded without its keys being locked, and
    /// without its triggers and foreign keys.
    boolean isPossible(Relation table) {
        boolean isSubscription = context.client instanceof SubscriptionClient;
        boolean isReplica = context.env.isReplicaSession();
        return table.kind() == RelationKind.TABLE
                && (isSubscription || (!context.block.isOpen() && !context.isInMultiStatementQuery))
                && context.transaction().isolation() == Isolation.READ_COMMITTED
                && table.triggers().stream().noneMatch(trigger -> trigger.isEnabled(isReplica))
                && (isSubscription || table.indexes().stream().noneMatch(table::isDeferrable))
                && (isReplica || !hasForeignKeys(table))
                && !context.transaction().deferred().isPendingFor(table.oid())
                && !context.state.hasCursorOn(table.oid());
    }

    private boolean hasForeignKeys(Relation table) {
        return table.constraints().stream().anyMatch(constraint -> constraint.foreign() != null)
                || !context.view().referencing(table.oid()).isEmpty();
    }

    /// Returns the storage to load, or null if the COPY must write the table's own.
    Engine.@Nullable NewStorage begin(
            Relation table, List<Integer> columns, @Nullable Expression where) {
        return OpenSnapshots.ofNode(context.node).hasFixed(context.databaseOid)
                ? null
                : context.engine().newStorage(table, columns, where, context.work());
    }

    /// Makes the loaded rows those of the table. A transaction with a fixed snapshot prevents the
    /// swap, because it would get 40001 if it wrote a table whose storage is newer than its
    /// snapshot.
    void finish(Engine.NewStorage storage) {
        var open = OpenSnapshots.ofCluster(context.node, context.engineServices.cluster());
        if (open.hasFixed(context.databaseOid)
                || !storage.tryInstall(() -> context.beginStatement(true))) {
            storage.insertRows();
        }
    }
}
