package dev.mainstay.sql.session.subscription;

import dev.mainstay.sql.ast.DropBehavior;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.TableRef;
import dev.mainstay.sql.ast.TableStmt;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.Persistence;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.StatementSource;
import dev.mainstay.sql.subscription.RemoteRelation;
import dev.mainstay.sql.subscription.SubscriptionStore;
import dev.mainstay.sql.subscription.TableApplier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Leads each of the publisher's changes to its local table, for a [SubscriptionSession]. A table
/// is locked at its first change in a local transaction, and keeps its [TableApplier] until the
/// transaction ends.
final class SubscriptionChanges {
    private final SessionContext context;

    /// See [SubscriptionStore#tables].
    private final Map<Integer, Long> copyLsns;

    private final Map<Integer, TableApplier> appliers = new HashMap<>();

    SubscriptionChanges(SessionContext context, Map<Integer, Long> copyLsns) {
        this.context = context;
        this.copyLsns = copyLsns;
    }

    void change(RemoteRelation remote, long finalLsn, Consumer<TableApplier> change) {
        var table = target(remote, finalLsn);
        if (table == null) {
            return;
        }
        var applier = appliers.get(table.oid());
        if (applier == null || !applier.isFor(table, remote)) {
            close(table.oid());
            applier = context.engine().applier(table, remote, context.work());
            appliers.put(table.oid(), applier);
        }
        change.accept(applier);
        if (table.triggers().stream().anyMatch(trigger -> trigger.isEnabled(true))) {
            // Each row is a statement of its own for triggers, which may also have run DDL.
            close(table.oid());
            context.beginStatement(false);
        }
    }

    void truncate(List<RemoteRelation> remotes, boolean restartsIdentity, long finalLsn) {
        var names = new ArrayList<TableRef.RangeVar>();
        var skipped = new ArrayList<TableRef.RangeVar>();
        for (var remote : remotes) {
            var name =
                    new TableRef.RangeVar(
                            null,
                            remote.schema(),
                            remote.name(),
                            isPartitioned(remote),
                            Persistence.PERMANENT,
                            null,
                            -1);
            if (target(remote, finalLsn) != null) {
                names.add(name);
            } else if (copyLsns.containsKey(lock(remote.schema(), remote.name()).oid())) {
                skipped.add(name);
            }
        }
        if (!names.isEmpty()) {
            close();
            context.beginStatement(false);
            // Deferred checks would forbid the TRUNCATE, and the publisher has run its own by now.
            context.transaction().deferred().set(null, false);
            context.transaction().deferred().set(null, true);
            // As in PostgreSQL, CASCADE is not passed on: it would empty tables of our own.
            var truncate =
                    new TableStmt.TruncateStmt(
                            names, restartsIdentity, DropBehavior.RESTRICT, skipped);
            context.engine()
                    .executeDdl(
                            new StatementSource("", new RawStmt(truncate, 0, 0)), context.work());
            context.beginStatement(false);
        }
    }

    /// Returns the locked table for a change, or null if the change is not to be applied.
    private @Nullable Relation target(RemoteRelation remote, long finalLsn) {
        var table = lock(remote.schema(), remote.name());
        long copyLsn = copyLsns.getOrDefault(table.oid(), SubscriptionStore.NOT_COPIED);
        return copyLsn == SubscriptionStore.NOT_COPIED || finalLsn < copyLsn ? null : table;
    }

    /// Returns the table with this name, locked for writing.
    Relation lock(String schema, String name) {
        boolean isNewest = false;
        while (true) {
            var namespace = context.view().namespace(schema);
            var table = namespace == null ? null : context.view().relation(namespace.oid(), name);
            if (table != null) {
                TableApplier.checkKind(table, schema);
                if (context.transaction().tables().lockForWriting(table.oid())) {
                    return table;
                }
            } else if (isNewest) {
                throw SqlErrors.wrongState(
                        "logical replication target relation \"%s.%s\" does not exist"
                                .formatted(schema, name));
            }
            context.beginStatement(false);
            isNewest = true;
        }
    }

    private void close(int table) {
        var applier = appliers.remove(table);
        if (applier != null) {
            applier.close();
        }
    }

    void close() {
        appliers.values().forEach(TableApplier::close);
        appliers.clear();
    }

    /// The rows of a partitioned table are those of its partitions; inheritance children keep
    /// theirs.
    private boolean isPartitioned(RemoteRelation remote) {
        var schema = context.view().namespace(remote.schema());
        var table = schema == null ? null : context.view().relation(schema.oid(), remote.name());
        return table != null && table.isPartitioned();
    }
}
