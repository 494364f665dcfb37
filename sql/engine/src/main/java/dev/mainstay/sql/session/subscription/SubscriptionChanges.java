package dev.mainstay.sql.session.subscription;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.ast.DropBehavior;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.TableRef;
import dev.mainstay.sql.ast.TableStmt;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.Persistence;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.statement.StatementSource;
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
    private final boolean runsAsTableOwner;

    /// See [SubscriptionStore#tables].
    private final Map<Integer, Long> copyLsns;

    private final Map<Integer, TableApplier> appliers = new HashMap<>();

    SubscriptionChanges(
            SessionContext context, Map<Integer, Long> copyLsns, boolean runsAsTableOwner) {
        this.runsAsTableOwner = runsAsTableOwner;
        this.context = context;
        this.copyLsns = copyLsns;
    }

    void change(RemoteRelation remote, long finalLsn, Consumer<TableApplier> change) {
        var table = target(remote, finalLsn);
        if (table != null) {
            writeTo(table, () -> apply(table, remote, change));
        }
    }

    /// Runs work that writes a table, as the role that `run_as_owner` chooses.
    void writeTo(Relation table, Runnable work) {
        var identity = context.env.session().identity();
        if (!runsAsTableOwner || table.owner() == identity.currentRole()) {
            work.run();
            return;
        }
        var catalog = context.view();
        var user = catalog.requireRole(identity.currentRole());
        var owner = catalog.requireRole(table.owner());
        if (!new RolePrivileges(catalog, user).canSetRole(owner.oid())) {
            throw SqlErrors.denied(
                    "role \"%s\" cannot SET ROLE to \"%s\"".formatted(user.name(), owner.name()));
        }
        if (new RolePrivileges(catalog, owner).canSetRole(user.oid())) {
            identity.runAs(owner.oid(), work);
        } else {
            identity.runRestricted(owner.oid(), work);
        }
    }

    /// Truncates as the owner of the tables that have triggers, or of all tables. If the tables
    /// have several owners and no triggers, the subscription's owner needs the privilege.
    private void runTruncate(List<Relation> tables, TableStmt.TruncateStmt statement) {
        Runnable work =
                () ->
                        context.engine()
                                .executeDdl(
                                        new StatementSource("", new RawStmt(statement, 0, 0)),
                                        context.work());
        var withTrigger =
                tables.stream()
                        .flatMap(table ->
                                InheritanceTree.withDescendants(context.view(), table).stream())
                        .filter(table ->
                                table.triggers().stream()
                                        .anyMatch(trigger -> trigger.isEnabled(true)))
                        .toList();
        if (runsAsTableOwner && withTrigger.stream().map(Relation::owner).distinct().count() > 1) {
            throw SqlErrors.notSupported(
                    "cannot truncate tables of several owners that have replica triggers, with"
                            + " run_as_owner = false");
        }
        var first = tables.getFirst();
        if (!withTrigger.isEmpty()) {
            writeTo(withTrigger.getFirst(), work);
        } else if (tables.stream().allMatch(table -> table.owner() == first.owner())) {
            writeTo(first, work);
        } else {
            work.run();
        }
    }

    private void apply(Relation table, RemoteRelation remote, Consumer<TableApplier> change) {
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
        var tables = new ArrayList<Relation>();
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
            var table = target(remote, finalLsn);
            if (table != null) {
                tables.add(table);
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
            runTruncate(
                    tables,
                    new TableStmt.TruncateStmt(
                            names, restartsIdentity, DropBehavior.RESTRICT, skipped));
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
