package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression.FuncCall;
import dev.mainstay.sql.ast.PreparableStmt.ReturningClause;
import dev.mainstay.sql.ast.TableRef.Alias;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.Target;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes RETURNING, with OLD, NEW and `merge_action()`. Each of the three gets its range table
/// entry at its first use, so that other statements pay nothing for them.
final class ReturningAnalyzer {

    private final QueryScope scope;
    private final TargetTables.WriteTarget table;
    private final ReturningClause written;
    private @Nullable NamespaceItem oldRow;
    private @Nullable NamespaceItem newRow;

    private ReturningAnalyzer(
            QueryScope scope, TargetTables.WriteTarget table, ReturningClause written) {
        this.scope = scope;
        this.table = table;
        this.written = written;
    }

    static List<Target> analyze(
            QueryScope scope, TargetTables.WriteTarget table, ReturningClause written) {
        if (written.targets().isEmpty()) {
            return new ArrayList<>();
        }
        checkAliases(scope, written);
        scope.returning = new ReturningAnalyzer(scope, table, written);
        var targets =
                TargetListAnalyzer.analyze(scope, written.targets(), ExpressionKind.RETURNING);
        scope.returning = null;
        if (targets.isEmpty()) {
            throw SqlErrors.syntax("RETURNING must have at least one column")
                    .at(written.targets().getFirst().location() + 1);
        }
        TargetListAnalyzer.resolveUnknowns(scope, targets);
        return targets;
    }

    private static void checkAliases(QueryScope scope, ReturningClause written) {
        var taken = new ArrayList<String>();
        scope.namespace.stream()
                .filter(NamespaceItem::isTableVisible)
                .forEach(item -> taken.add(item.alias()));
        for (var alias : new @Nullable String[] {written.oldAlias(), written.newAlias()}) {
            if (alias != null) {
                if (taken.contains(alias)) {
                    throw new SqlException(
                            SqlState.DUPLICATE_ALIAS,
                            "table name \"" + alias + "\" specified more than once");
                }
                taken.add(alias);
            }
        }
    }

    /// Returns the old or the new row if it has this name, or null.
    @Nullable NamespaceItem row(String name) {
        boolean isOld = name.equals(written.oldAlias());
        if (!isOld && !name.equals(written.newAlias())) {
            isOld = name.equals("old") && written.oldAlias() == null;
            boolean isNew = name.equals("new") && written.newAlias() == null;
            // In a trigger function, OLD and NEW remain the trigger's rows.
            var variables = scope.analysis.context.variables();
            if (!(isOld || isNew) || (variables != null && variables.find(List.of(name)) != null)) {
                return null;
            }
        }
        if (isOld && oldRow == null) {
            oldRow = add(name);
            scope.query.oldEntry = oldRow.entry();
        } else if (!isOld && newRow == null) {
            newRow = add(name);
            scope.query.newEntry = newRow.entry();
        }
        return isOld ? oldRow : newRow;
    }

    private NamespaceItem add(String name) {
        var item =
                RangeTable.table(scope, table.relation(), false, new Alias(name, List.of()), false);
        var view = table.view();
        if (view == null) {
            return item;
        }
        int entry = item.entry();
        var columns =
                UpdatableViews.open(scope.analysis, view.relation(), scope.query.command, entry)
                        .columns()
                        .stream()
                        .map(column ->
                                column instanceof Expr.Var ? column : ifExists(column, entry, 0))
                        .toList();
        return TargetTables.shown(scope, view.relation(), name, entry, columns);
    }

    /// Makes a value null if the old or new row behind `entry` does not exist.
    static Expr ifExists(Expr value, int entry, int levelsUp) {
        var witness = new Expr.Var(entry, Expr.Var.TABLE_OID, Oids.OID, -1, levelsUp, 0);
        var when = new Expr.When(new Expr.NullTest(witness, true, false, 0), value);
        var otherwise = new Expr.Const(value.type(), value.typmod(), null, 0);
        return new Expr.Case(null, List.of(when), otherwise, value.type(), 0);
    }

    /// Analyzes a call that names no function as `merge_action()`. Returns null for other calls.
    static @Nullable Expr mergeAction(QueryScope scope, FuncCall call) {
        if (!call.funcname().equals(List.of("merge_action")) || !call.args().isEmpty()) {
            return null;
        }
        CallChecks.plain(call);
        int location = call.location() + 1;
        int levelsUp = 0;
        for (QueryScope at = scope; at != null; at = at.parent, levelsUp++) {
            var query = at.query;
            if (at.returning != null && query.command == Query.Command.MERGE) {
                if (query.mergeActionEntry == 0) {
                    query.mergeActionEntry = at.add(actionEntry(), 0).entry();
                }
                return new Expr.Var(query.mergeActionEntry, 1, Oids.TEXT, -1, levelsUp, location);
            }
        }
        throw SqlErrors.syntax(
                        "MERGE_ACTION() can only be used in the RETURNING list of a MERGE command")
                .at(location);
    }

    private static RangeEntry actionEntry() {
        List<Expr> row = List.of(new Expr.Const(Oids.TEXT, -1, null, 0));
        return new RangeEntry.Values(
                List.of(row),
                false,
                "*MERGE*",
                List.of("*ACTION*"),
                List.of(Oids.TEXT),
                List.of(-1));
    }
}
