package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.DropBehavior;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.ast.TableStmt.TruncateStmt;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.LockWait;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.List;

/// Lets a large COPY load an empty table by the bulk path. It truncates the table, which gives it
/// new storage whose rows can be sent ahead of the commit.
final class FreshTable {

    private final SessionContext context;

    FreshTable(SessionContext context) {
        this.context = context;
    }

    /// Returns the table to load: the truncated one, or the original if it has rows, is in use, or
    /// cannot be truncated unnoticed.
    Relation of(RangeVar name, Relation table, SelectStmt rows) {
        boolean isFree =
                context.state.isSuperuser()
                        && !table.isPartitioned()
                        && context.transaction().isolation() == Isolation.READ_COMMITTED
                        && table.triggers().stream()
                                .noneMatch(on -> on.events().contains(TriggerEvent.TRUNCATE))
                        && !context.transaction().deferred().isPendingFor(table.oid())
                        && !context.state.hasCursorOn(table.oid())
                        && (context.view().referencing(table.oid()).isEmpty()
                                || context.env.isReplicaSession())
                        && context.transaction()
                                .tables()
                                .lock(table.oid(), TableLockMode.EXCLUSIVE, LockWait.NEVER);
        if (!isFree) {
            return table;
        }
        context.beginStatement(true);
        if (!isEmpty(rows)) {
            return table;
        }
        var truncate =
                new TruncateStmt(List.of(name), false, DropBehavior.RESTRICT, true, List.of());
        context.engine().executeDdl(source(new RawStmt(truncate, 0, 0)), context.work());
        context.beginStatement(true);
        return context.engine().relation(name, context.work());
    }

    private boolean isEmpty(SelectStmt rows) {
        var work = context.work();
        var query = context.engine().prepare(source(new RawStmt(rows, 0, 0)), List.of(), work);
        try (var found = context.engine().run(query, Session.NO_ARGUMENTS, work)) {
            return found.next() == null;
        }
    }

    private static StatementSource source(RawStmt statement) {
        return new StatementSource("", statement);
    }
}
