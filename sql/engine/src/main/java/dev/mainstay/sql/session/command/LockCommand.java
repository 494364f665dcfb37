package dev.mainstay.sql.session.command;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.ast.SessionStmt.LockStmt;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.session.RunningStatement;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.HashSet;
import java.util.Set;

/// Executes LOCK TABLE. It takes no snapshot, so at every isolation level the first query after it
/// sees what earlier holders of the lock have committed.
final class LockCommand {
    private final SessionContext context;

    LockCommand(SessionContext context) {
        this.context = context;
    }

    RunningStatement run(LockStmt statement) {
        if (!context.block.isOpen() && !context.isInImplicitBlock && !context.isInside()) {
            throw TransactionCommands.notInBlock("LOCK TABLE");
        }
        if (statement.mode() > TableLockMode.ROW_EXCLUSIVE) {
            context.modes.checkNotStandby("LOCK TABLE");
        }
        if (statement.mode() != TableLockMode.ACCESS_SHARE) {
            context.asOf.checkPresent("LOCK TABLE");
        }
        context.beginStatement(true);
        for (var name : statement.relations()) {
            var relation = lockNamed(name, statement);
            if (name.inh()) {
                lockChildren(relation, statement);
            }
            lockBehind(relation, statement, new HashSet<>());
        }
        return RunningStatement.done("LOCK TABLE");
    }

    /// Locks a relation by name. Resolves the name again after the wait, since it may have been
    /// dropped or given to another relation.
    private Relation lockNamed(RangeVar name, LockStmt statement) {
        var relation = context.engine().relation(name, context.work());
        while (true) {
            if (!isLockable(relation)) {
                throw SqlErrors.wrongObjectType("cannot lock relation \"" + relation.name() + "\"")
                        .withDetail(
                                "This operation is not supported for %s."
                                        .formatted(kinds(relation)));
            }
            lock(relation, context.identity.currentRole(), statement);
            var now = context.engine().relation(name, context.work());
            if (now.oid() == relation.oid()) {
                return now;
            }
            relation = now;
        }
    }

    private static boolean isLockable(Relation relation) {
        return relation.kind().isTable() || relation.kind() == RelationKind.VIEW;
    }

    private static String kinds(Relation relation) {
        return switch (relation.kind()) {
            case MATERIALIZED_VIEW -> "materialized views";
            case SEQUENCE -> "sequences";
            default -> "composite types";
        };
    }

    /// Locks the relations that a view reads, with the privileges of the view's owner unless it is
    /// `security_invoker`.
    private void lockBehind(Relation view, LockStmt statement, Set<Integer> seen) {
        if (view.kind() != RelationKind.VIEW || !seen.add(view.oid())) {
            return;
        }
        int role = view.isOn("security_invoker") ? context.identity.currentRole() : view.owner();
        for (var reference : view.references()) {
            var relation =
                    reference.dependent() == 0
                                    && reference.catalog() == BuiltInObjects.CLASS_RELATION
                            ? context.view().relation(reference.object())
                            : null;
            if (relation != null && isLockable(relation)) {
                lock(relation, role, statement);
                lockChildren(relation, statement);
                lockBehind(relation, statement, seen);
            }
        }
    }

    private void lock(Relation relation, int role, LockStmt statement) {
        int mode = statement.mode();
        var privileges =
                mode == TableLockMode.ACCESS_SHARE
                        ? "r"
                        : mode == TableLockMode.ROW_EXCLUSIVE ? "awdD" : "wdD";
        AccessControl.checkAny(context.view(), role, relation, privileges + Privileges.MAINTAIN);
        take(relation, statement);
    }

    /// The privileges on a parent suffice for its partitions and inheritance children.
    private void lockChildren(Relation parent, LockStmt statement) {
        InheritanceTree.withDescendants(context.view(), parent).stream()
                .skip(1)
                .forEach(child -> take(child, statement));
    }

    private void take(Relation relation, LockStmt statement) {
        // A session on a standby takes no table locks, and the past needs none.
        if (!context.role.isStandby() && !context.asOf.isPast()) {
            acquire(relation, statement);
        }
        var work = context.work();
        work.catalog().repeatedReads(work.transaction()).checkLock(relation.oid(), context.view());
    }

    private void acquire(Relation relation, LockStmt statement) {
        var wait = statement.nowait() ? LockWait.NEVER : LockWait.BLOCK;
        if (!context.transaction().tables().lock(relation.oid(), statement.mode(), wait)) {
            throw new SqlException(
                    SqlState.LOCK_NOT_AVAILABLE,
                    "could not obtain lock on relation \"" + relation.name() + "\"");
        }
        context.beginStatement(false);
    }
}
