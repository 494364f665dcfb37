package dev.mainstay.sql.ddl.table;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.ast.AlterTableCmd.DetachPartition;
import dev.mainstay.sql.ast.TableElement;
import dev.mainstay.sql.ast.TableStmt.AlterTableStmt;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.PartitionBound;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlContext;
import dev.mainstay.sql.ddl.DdlRunner;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.deparse.PartitionText;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.service.Phases;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.ArrayList;
import java.util.function.Supplier;

/// DETACH PARTITION, also CONCURRENTLY and FINALIZE.
///
/// CONCURRENTLY runs as three transactions. The first marks the partition, so that new statements
/// on the parent leave it out. The second waits for the transactions that use the parent, and the
/// third detaches the partition. No lock spans them, and the third checks everything again. So a
/// cancellation or a change of leader leaves at most the mark, from which FINALIZE goes on.
public final class ConcurrentDetach {
    private final DdlStatement ddl;

    ConcurrentDetach(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// Runs DETACH PARTITION … CONCURRENTLY.
    ///
    /// @param context returns the inputs of the running phase
    public static void run(AlterTableStmt statement, Phases phases, Supplier<DdlContext> context) {
        var name = ((DetachPartition) statement.cmds().getFirst()).name();
        var marked = new ArrayList<Relation>();
        phases.run(() ->
                DdlRunner.run(
                        context.get(),
                        ddl -> {
                            marked.clear();
                            new AlterTable(ddl).run(statement);
                            if (ddl.find(statement.relation()) != null) {
                                marked.add(ddl.get(name).relation());
                            }
                            return -1;
                        }));
        for (var partition : marked) {
            int parent = partition.inheritance().parents().getFirst();
            phases.run(() -> awaitUsers(context.get(), parent));
            phases.run(() ->
                    DdlRunner.run(
                            context.get(),
                            ddl -> {
                                new ConcurrentDetach(ddl).finish(parent, partition);
                                return -1;
                            }));
        }
    }

    private static void awaitUsers(DdlContext context, int parent) {
        // A transaction with an id may keep its snapshot for as long as it waits.
        var _ = context.transaction().id();
        context.transaction().tables().awaitHolders(parent, TableLockMode.AWAIT_ALL);
    }

    /// Runs a DETACH PARTITION without CONCURRENTLY, or the first phase of one with it.
    void begin(Relation parent, DetachPartition action) {
        if (action.concurrent()
                && InheritanceTree.defaultPartition(ddl.view(), parent).isPresent()) {
            throw SqlErrors.wrongState(
                    "cannot detach partitions concurrently when a default partition exists");
        }
        var partition = new PartitionDdl(ddl).partition(parent, action);
        boolean isDetaching = partition.inheritance().isDetaching();
        if (action.concurrent()) {
            mark(parent, partition);
        } else if (action.isFinalize() != isDetaching) {
            throw isDetaching
                    ? unfinished("cannot detach partition \"" + partition.name() + "\"")
                            .withDetail(
                                    "The partition is being detached concurrently or has an"
                                            + " unfinished detach.")
                    : noDetach(partition);
        } else if (isDetaching) {
            awaitUsers(ddl.context, parent.oid());
            finish(parent.oid(), partition);
        } else {
            new PartitionDdl(ddl).detach(parent, partition);
        }
    }

    private static SqlException unfinished(String message) {
        return SqlErrors.wrongState(message)
                .withHint(
                        "Use ALTER TABLE ... DETACH PARTITION ... FINALIZE to complete the pending"
                                + " detach operation.");
    }

    private static SqlException noDetach(Relation partition) {
        return SqlErrors.wrongState(
                        "cannot complete detaching partition \"" + partition.name() + "\"")
                .withDetail("There's no pending concurrent detach.");
    }

    private void mark(Relation parent, Relation partition) {
        for (var other : ddl.view().children(parent.oid())) {
            if (other.inheritance().isDetaching()) {
                throw unfinished(
                        "partition \"%s\" already pending detach in partitioned table \"%s.%s\""
                                .formatted(
                                        other.name(),
                                        requireNonNull(ddl.view().namespace(parent.namespace()))
                                                .name(),
                                        parent.name()));
            }
        }
        ddl.lock(partition, TableLockMode.SHARE_UPDATE_EXCLUSIVE);
        new ReferencedPartitions(ddl).checkUnreferenced(partition, TableLockMode.SHARE);
        var draft = new RelationDraft(partition);
        draft.isDetaching = true;
        ddl.put(draft.build());
        ddl.renew(parent.oid(), TableLockMode.SHARE_UPDATE_EXCLUSIVE);
    }

    private void finish(int parentOid, Relation marked) {
        var partition = ddl.view().relation(marked.oid());
        if (partition == null
                || !partition.inheritance().isDetaching()
                || !partition.inheritance().parents().contains(parentOid)) {
            throw noDetach(marked);
        }
        var parent = ddl.current(parentOid);
        ddl.lock(parent, TableLockMode.SHARE_UPDATE_EXCLUSIVE);
        new PartitionDdl(ddl).detach(parent, partition);
        var bound = requireNonNull(partition.inheritance().bound());
        if (bound.modulus() == 0) {
            keepAsCheck(parent, ddl.current(partition.oid()), bound);
        }
    }

    /// Leaves the bound behind as a check, as PostgreSQL does. The check of a hash partition would
    /// name the parent.
    private void keepAsCheck(Relation parent, Relation table, PartitionBound bound) {
        var conditions = new PartitionText(ddl.view(), ddl.deparser(), parent).conditions(bound);
        var condition =
                new StoredSqlWriter(ddl)
                        .retyped(String.join(" AND ", conditions), table, DdlExpressionKind.CHECK);
        if (table.constraints().stream()
                .anyMatch(check ->
                        check.isEnforced() && condition.text().equals(check.expression()))) {
            return;
        }
        var draft = new RelationDraft(table);
        var check =
                new CheckConstraintDdl(ddl, new GeneratedNames(ddl))
                        .add(draft, null, condition, TableElement.Attributes.NONE);
        var changed = draft.build();
        ddl.put(changed);
        passDown(changed, check);
    }

    private void passDown(Relation table, Constraint check) {
        for (var partition : ddl.view().children(table.oid())) {
            var draft = new RelationDraft(partition);
            var copy = new InheritedColumns(ddl, draft).addCheck(table, check, true);
            ddl.put(draft.build());
            passDown(ddl.current(partition.oid()), copy);
        }
    }
}
