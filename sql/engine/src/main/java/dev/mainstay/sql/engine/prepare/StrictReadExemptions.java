package dev.mainstay.sql.engine.prepare;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.plan.effect.Effect.Shortcut;
import dev.mainstay.sql.plan.effect.PlanEffects;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.QueryTree;
import dev.mainstay.sql.txn.ReadProof;
import java.util.ArrayList;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the few statements that need no strict read before they begin.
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
            PreparableStmt statement, Query query, Plan.Statement plan, PlanEffects effects) {
        if (!effects.allows(Shortcut.DEFERRED_PROOF) || !plan.subPlans().isEmpty()) {
            return ReadProof.FIRST;
        }
        if (statement instanceof PreparableStmt.SelectStmt select) {
            return isConstant(select, query) ? ReadProof.NONE : ReadProof.FIRST;
        }
        if (!(plan.root() instanceof Plan.Modify modify)) {
            return ReadProof.FIRST;
        }
        if (modify.command() == Query.Command.INSERT) {
            return isValues(modify.input()) && alwaysWrites(modify)
                    ? ReadProof.AT_COMMIT
                    : ReadProof.FIRST;
        }
        return changesOneRow(modify) ? ReadProof.AT_COMMIT_IF_FOUND : ReadProof.FIRST;
    }

    /// Whether the query is like `SELECT 1`. The syntax tree decides, since the analyzer turns a
    /// cast to regclass into a constant.
    private static boolean isConstant(PreparableStmt.SelectStmt select, Query query) {
        var expressions = new ArrayList<Expr>();
        QueryTree.each(query, expressions::add);
        return query.range.isEmpty()
                && expressions.size() == select.targetList().size()
                && select.targetList().stream().allMatch(target -> isLocal(target.val()));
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
}
