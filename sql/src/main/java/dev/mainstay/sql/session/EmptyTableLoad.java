package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.txn.Isolation;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/// Lets a large COPY load an empty table by the bulk path, where no other session can tell.
///
/// The COPY fills new storage, whose rows are sent ahead of the commit, and holds only its usual
/// lock. At its end the new storage replaces the table's, and other writers wait for the commit
/// that follows at once. If another transaction has written the table or may yet do so by its old
/// descriptor, the rows are inserted into the table's own storage instead.
final class EmptyTableLoad {

    /// Asks a member for the databases in which it has writers with a fixed snapshot.
    static final String REQUEST = "fixed snapshots";

    private static final String DATABASE = "database";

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
        return isOfThisDatabase(fixedSnapshots(context.node))
                ? null
                : context.engine().newStorage(table, columns, where, context.work());
    }

    /// Makes the loaded rows those of the table.
    void finish(Engine.NewStorage storage) {
        if (hasFixedSnapshotOnAnyMember()
                || !storage.tryInstall(() -> context.beginStatement(true))) {
            storage.insertRows();
        }
    }

    /// Such a transaction would fail with 40001 if it wrote a table whose storage is newer than its
    /// snapshot.
    private boolean hasFixedSnapshotOnAnyMember() {
        var request = REQUEST.getBytes(StandardCharsets.UTF_8);
        return context.engineServices.cluster().askSessions(request).values().stream()
                        .anyMatch(reply ->
                                reply.length > 0 && isOfThisDatabase(MemberRows.decode(reply)))
                || isOfThisDatabase(fixedSnapshots(context.node));
    }

    private boolean isOfThisDatabase(List<Map<String, @Nullable Object>> rows) {
        return rows.stream()
                .anyMatch(row ->
                        row.get(DATABASE) instanceof Integer oid && oid == context.databaseOid);
    }

    /// Answers [#REQUEST]. Any thread.
    static List<Map<String, @Nullable Object>> fixedSnapshots(Sessions sessions) {
        return sessions.open().stream()
                .filter(session -> {
                    var transaction = session.context().block.begun();
                    return transaction != null
                            && transaction.isolation() != Isolation.READ_COMMITTED
                            && !transaction.isReadOnly();
                })
                .map(session -> Map.<String, @Nullable Object>of(DATABASE, session.databaseOid()))
                .toList();
    }
}
