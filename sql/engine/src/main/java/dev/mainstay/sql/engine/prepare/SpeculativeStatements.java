package dev.mainstay.sql.engine.prepare;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.txn.ReadProof;
import dev.mainstay.sql.type.Oids;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the few statements that may run before the predecessors of their transaction have
/// committed: see `txn.Predecessors`. If such a statement succeeds, it shows its client only a row
/// count that no predecessor can change. Each rule lists what is known to be harmless, so features
/// that are added later wait by default.
final class SpeculativeStatements {

    /// The oids below this one are PostgreSQL's own functions, without those of extensions.
    private static final int FIRST_OTHER_OID = 10_000;

    /// The stable functions with these results read only clocks and settings.
    private static final Set<Integer> TIME_TYPES =
            Set.of(Oids.DATE, Oids.TIME, Oids.TIMETZ, Oids.TIMESTAMP, Oids.TIMESTAMPTZ);

    private static final Set<String> VOLATILE_FUNCTIONS =
            Set.of("clock_timestamp", "gen_random_uuid", "random");

    /// Text search sends notices about its input.
    private static final Set<Integer> SEARCH_TYPES =
            Set.of(Oids.TSVECTOR, Oids.TSQUERY, Oids.REGCONFIG, Oids.REGDICTIONARY);

    private SpeculativeStatements() {}

    /// @param proof is deferred only for a statement without triggers, subqueries and user code,
    ///   which inserts values or names one row by a unique key
    static boolean includes(Query query, Plan.Statement plan, ReadProof proof) {
        return proof.isDeferred()
                && plan.root() instanceof Plan.Modify modify
                && modify.returning().isEmpty()
                && modify.rules().views().isEmpty()
                && !modify.table().rowSecurity().isEnabled()
                && modify.table().indexes().stream().allMatch(SpeculativeStatements::isPlain)
                && (isInsert(modify) || isUpdateByPrimaryKey(modify))
                && StrictReadExemptions.expressions(query, modify).stream()
                        .noneMatch(one ->
                                ExprTree.contains(
                                        one,
                                        part -> !isPure(part) && !isHarmlessDraw(part, modify)));
    }

    /// In an UPDATE, a value of the row could decide whether the sequence advances.
    private static boolean isHarmlessDraw(Expr node, Plan.Modify modify) {
        return modify.command() == Query.Command.INSERT
                && callsWithConstants(node, Set.of("nextval"));
    }

    private static boolean isPlain(Index index) {
        return index.isValid()
                && !index.isComputed()
                && !index.isDeferrable()
                && !index.isExclusion();
    }

    /// The check of a foreign key would miss a parent that a predecessor has inserted.
    private static boolean isInsert(Plan.Modify modify) {
        return modify.command() == Query.Command.INSERT
                && modify.conflict() == null
                && modify.table().constraints().stream().allMatch(one -> one.foreign() == null);
    }

    /// With a further condition, the row count would tell something about the row.
    private static boolean isUpdateByPrimaryKey(Plan.Modify modify) {
        var input =
                modify.input() instanceof Plan.Project project ? project.input() : modify.input();
        return modify.command() == Query.Command.UPDATE
                && input instanceof Plan.IndexScan scan
                && scan.index().holdsRows()
                && scan.filter() == null
                && scan.range().isEmpty()
                && modify.rules().generated().isEmpty()
                && Arrays.stream(modify.updated()).noneMatch(one -> isKey(modify.table(), one));
    }

    /// Whether a column is part of an index or of a foreign key.
    private static boolean isKey(Relation table, int column) {
        for (var index : table.indexes()) {
            if (index.included().contains(column)
                    || index.parts().stream().anyMatch(part -> part.column() == column)) {
                return true;
            }
        }
        return table.constraints().stream()
                .anyMatch(one -> one.foreign() != null && one.columns().contains(column));
    }

    /// Whether a node of an expression neither reads tables nor passes its arguments on.
    private static boolean isPure(Expr node) {
        if (SEARCH_TYPES.contains(node.type())) {
            return false;
        }
        return switch (node) {
            case Expr.Var column -> column.attribute() > 0;
            case Expr.CoerceViaText cast -> cast.type() == Oids.TEXT || cast.type() == Oids.VARCHAR;
            default -> ExprTree.function(node) == 0 || isPureCall(node);
        };
    }

    private static boolean isPureCall(Expr call) {
        var function = builtIn(call);
        return function != null
                && switch (function.volatility()) {
                    case IMMUTABLE -> true;
                    case STABLE -> TIME_TYPES.contains(function.returnType());
                    case VOLATILE -> callsWithConstants(call, VOLATILE_FUNCTIONS);
                };
    }

    private static boolean callsWithConstants(Expr node, Set<String> names) {
        var function = builtIn(node);
        return function != null
                && names.contains(function.name())
                && node instanceof Expr.FunctionCall call
                && call.arguments().stream().allMatch(Expr.Const.class::isInstance);
    }

    private static @Nullable Procedure builtIn(Expr call) {
        int oid = ExprTree.function(call);
        return oid > 0 && oid < FIRST_OTHER_OID ? BuiltInProcedures.of(oid) : null;
    }
}
