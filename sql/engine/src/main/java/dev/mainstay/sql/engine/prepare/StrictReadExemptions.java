package dev.mainstay.sql.engine.prepare;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.PlanTree;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.QueryTree;
import dev.mainstay.sql.txn.ReadProof;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the few statements that need no strict read before they begin. Each rule lists what is
/// known to be harmless, so features that are added later are strict by default.
final class StrictReadExemptions {

    /// Functions that describe the node or the session, or release the session's locks. Clients
    /// need them when no majority is reachable.
    private static final Set<String> LOCAL_FUNCTIONS =
            Set.of(
                    "pg_is_in_recovery",
                    "pg_last_wal_receive_lsn",
                    "pg_last_wal_replay_lsn",
                    "pg_last_xact_replay_timestamp",
                    "pg_advisory_unlock",
                    "pg_advisory_unlock_shared",
                    "pg_advisory_unlock_all",
                    "pg_backend_pid",
                    "version");

    private StrictReadExemptions() {}

    static ReadProof needed(
            PreparableStmt statement, Query query, Plan.Statement plan, CatalogView catalog) {
        if (statement instanceof PreparableStmt.SelectStmt select) {
            return isConstant(select, query, catalog) ? ReadProof.NONE : ReadProof.FIRST;
        }
        if (!(plan.root() instanceof Plan.Modify modify)
                || !plan.subPlans().isEmpty()
                || !modify.table().triggers().isEmpty()
                || modify.table().isPartitioned()
                || !query.ctes.isEmpty()) {
            return ReadProof.FIRST;
        }
        if (modify.command() == Query.Command.INSERT) {
            return isValues(modify.input())
                            && alwaysWrites(modify)
                            && runsNoUserCode(query, modify, catalog)
                    ? ReadProof.AT_COMMIT
                    : ReadProof.FIRST;
        }
        return changesOneRow(modify) && runsNoUserCode(query, modify, catalog)
                ? ReadProof.AT_COMMIT_IF_FOUND
                : ReadProof.FIRST;
    }

    /// Whether the query is like `SELECT 1`. The syntax tree decides, since the analyzer turns a
    /// cast to regclass into a constant.
    private static boolean isConstant(
            PreparableStmt.SelectStmt select, Query query, CatalogView catalog) {
        var expressions = new ArrayList<Expr>();
        QueryTree.each(query, expressions::add);
        return query.range.isEmpty()
                && query.ctes.isEmpty()
                && expressions.size() == select.targetList().size()
                && select.targetList().stream().allMatch(target -> isLocal(target.val()))
                && expressions.stream().allMatch(one -> runsNoUserCode(one, catalog));
    }

    private static boolean isLocal(@Nullable Expression expression) {
        return expression instanceof Expression.AConst
                || (expression instanceof Expression.FuncCall call
                        && call.args().stream().allMatch(StrictReadExemptions::isValue)
                        && LOCAL_FUNCTIONS.contains(call.funcname().getLast()));
    }

    private static boolean isValue(Expression argument) {
        return argument instanceof Expression.AConst || argument instanceof Expression.ParamRef;
    }

    /// Whether an UPDATE or DELETE names one row by a unique key, and shows the client nothing of
    /// it.
    private static boolean changesOneRow(Plan.Modify modify) {
        var input =
                modify.input() instanceof Plan.Project project ? project.input() : modify.input();
        return modify.command() != Query.Command.MERGE
                && modify.returning().isEmpty()
                && input instanceof Plan.IndexScan scan
                && scan.isUniqueMatch();
    }

    private static boolean runsNoUserCode(Query query, Plan.Modify modify, CatalogView catalog) {
        return expressions(query, modify).stream().allMatch(one -> runsNoUserCode(one, catalog));
    }

    /// Returns all that a statement evaluates, if each step of its plan has at most one input.
    static List<Expr> expressions(Query query, Plan.Modify modify) {
        // The query still has the calls that the planner has folded away.
        var expressions = new ArrayList<Expr>();
        collect(query, expressions);
        for (Plan step = modify; ; step = PlanTree.inputs(step).getFirst()) {
            PlanTree.expressions(step, expressions::add);
            if (PlanTree.inputs(step).isEmpty()) {
                break;
            }
        }
        var rules = modify.rules();
        expressions.addAll(rules.generated().values());
        expressions.addAll(rules.checks().values());
        rules.views().forEach(check -> expressions.add(check.condition()));
        for (var index : rules.indexes().values()) {
            index.parts().stream().filter(Objects::nonNull).forEach(expressions::add);
            if (index.predicate() != null) {
                expressions.add(index.predicate());
            }
        }
        return expressions;
    }

    private static void collect(Query query, List<Expr> expressions) {
        QueryTree.each(query, expressions::add);
        QueryTree.eachSubquery(query, inner -> collect(inner, expressions));
    }

    private static boolean isValues(Plan plan) {
        return switch (plan) {
            case Plan.Result result -> result.condition() == null;
            case Plan.ValuesScan _ -> true;
            case Plan.Project project -> isValues(project.input());
            default -> false;
        };
    }

    /// Whether the INSERT certainly writes, since without a write no commit validates anything.
    /// With ON CONFLICT, RETURNING would reveal a conflicting row before the commit.
    private static boolean alwaysWrites(Plan.Modify modify) {
        var conflict = modify.conflict();
        return conflict == null
                || (conflict.isUpdate()
                        && conflict.condition() == null
                        && modify.returning().isEmpty());
    }

    /// A user-defined function may read any table. So may the check of a domain, which any
    /// user-defined type except an enum may contain.
    private static boolean runsNoUserCode(Expr expression, CatalogView catalog) {
        return !ExprTree.contains(
                expression,
                part -> {
                    var type = catalog.type(part.type());
                    boolean isUsersType =
                            Integer.compareUnsigned(part.type(), Oids.FIRST_USER_OID) >= 0;
                    return (isUsersType && (type == null || type.kind() != TypeKind.ENUM))
                            || part instanceof Expr.SubLink
                            || catalog.routine(ExprTree.function(part)) != null;
                });
    }
}
