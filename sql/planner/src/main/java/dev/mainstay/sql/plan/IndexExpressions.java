package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.query.CanonicalExpressions;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.SqlJsonCalls;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An index's columns and predicate as expressions of the query that reads its table. PostgreSQL's
/// `IndexOptInfo`.
record IndexExpressions(
        BaseTable table,
        Relation relation,
        Index index,
        List<Expr> expressions,
        @Nullable Expr predicate) {

    static IndexExpressions of(BaseTable table, Relation relation, Index index) {
        var expressions = new ArrayList<Expr>(index.parts().size());
        for (var part : index.parts()) {
            var text = part.expression();
            expressions.add(
                    text == null
                            ? column(table, relation, part.column())
                            : read(table, relation, text, 0));
        }
        var predicate = index.predicate();
        return new IndexExpressions(
                table,
                relation,
                index,
                expressions,
                predicate == null ? null : read(table, relation, predicate, Oids.BOOL));
    }

    static Expr column(BaseTable table, Relation relation, int attribute) {
        var column = relation.column(attribute);
        return new Expr.Var(table.entry, attribute, column.type(), column.typmod(), 0, 0);
    }

    /// Analyzes SQL from the descriptor and preprocesses it like the query's own expressions.
    static Expr read(BaseTable table, Relation relation, String text, int type) {
        var context = table.level.planning.context;
        var planning = table.level.planning;
        return inlined(
                planning,
                prepared(table.entry, context, context.read(relation, text, type, -1)),
                null);
    }

    /// Inlines SQL functions as in the query's own expressions, so that both still compare equal.
    ///
    /// @param arguments in a function's body, the arguments of the call
    private static Expr inlined(
            PlannerState planning, Expr expression, @Nullable List<Expr> arguments) {
        if (expression instanceof Expr.OperatorCall call && ExpressionPreprocessor.isUsers(call)) {
            return inlined(
                    planning,
                    ExpressionPreprocessor.asFunctionCall(call, planning.context.catalog()),
                    arguments);
        }
        if (expression instanceof Expr.Param parameter && arguments != null) {
            return arguments.get(parameter.number() - 1);
        }
        var inner =
                simplified(
                        planning.context,
                        ExprTree.map(expression, child -> inlined(planning, child, arguments)));
        var body =
                inner instanceof Expr.FunctionCall call
                        ? planning.inlining.inline(
                                call, false, own -> inlined(planning, own, call.arguments()))
                        : null;
        return body == null ? inner : body;
    }

    /// Simplifies an expression over one table, which gets the range table entry `entry`.
    static Expr prepared(int entry, PlanContext context, Expr expression) {
        if (expression instanceof Expr.Var column) {
            return new Expr.Var(entry, column.attribute(), column.type(), column.typmod(), 0, 0);
        }
        return simplified(
                context, ExprTree.map(expression, child -> prepared(entry, context, child)));
    }

    static Expr simplified(PlanContext context, Expr node) {
        // What another session has stored need not be this session's value. No expression of a
        // query has a negative location, so none equals such a node.
        var canonical =
                CanonicalExpressions.at(SqlJsonCalls.dependsOnSettings(node) ? -1 : 0, node);
        try {
            return Simplifier.simplify(context, canonical);
        } catch (SqlException e) {
            // The constant may stand in a branch that never runs, and the query has not asked for
            // it.
            if (!e.state().code().startsWith("22")) {
                throw e;
            }
            return canonical;
        }
    }

    /// Returns whether a column's keys may be out of order: see [KeyVersions].
    boolean isOutdated(Index.Part part) {
        return KeyVersions.isOutdated(part, table.level.planning.context.catalog());
    }

    boolean isOutdated() {
        return index.parts().stream().anyMatch(this::isOutdated);
    }

    /// Returns the operator family that describes the keys of a column, or 0 if none does. Keys
    /// have the order of the column's own type, even under a class such as `bpchar_ops` on
    /// `varchar`.
    static int family(QueryLevel level, Index.Part part) {
        int family = OperatorFamilies.family(part);
        boolean isPadded = level.planning.context.catalog().baseOid(part.type()) == Oids.BPCHAR;
        return LikePrefix.PADDED_FAMILIES.contains(CollatedOperators.plain(family)) && !isPadded
                ? 0
                : family;
    }

    /// Returns whether the value can be computed before the table is read.
    boolean isKnownBeforeScan(Expr value) {

        return !TableSets.overlap(table.level.bits(value), table.bit)
                && !VolatilityCheck.isVolatile(value);
    }

    boolean isKey(Expr expression, int position) {
        return Simplifier.withoutRelabel(expression)
                .equals(Simplifier.withoutRelabel(expressions.get(position)));
    }

    /// Returns whether the index contains all rows that pass the filters.
    boolean isUsable(List<Clause> filters) {
        if (predicate == null) {
            return true;
        }
        var given = BaseTable.expressions(table.level.policies.forIndexes(table, filters));
        for (var part : Simplifier.conjuncts(predicate)) {
            if (!PredicateImplication.follows(part, given)) {
                return false;
            }
        }
        return true;
    }

    /// Returns whether the index's predicate implies the condition.
    boolean implies(Clause clause) {
        return predicate != null
                && PredicateImplication.follows(clause.expression, Simplifier.conjuncts(predicate));
    }

    /// Returns the order of the entries that agree in the first `equal` columns: the other columns,
    /// then the row's key. Any index but a btree has only the order of the row's key.
    List<Path.Order> order(JoinGraph graph, int equal) {
        var order = new ArrayList<Path.Order>();
        if (isOutdated()) {
            return order;
        }
        // A scan can compare only the plain columns of a stale entry with its row.
        int sorted = index.mayHaveStaleEntries() ? index.plainColumns() : expressions.size();
        for (int i = equal; index.isBtree() && i < sorted; i++) {
            add(order, graph, expressions.get(i), index.parts().get(i));
        }
        var primary = relation.rowIndex();
        if (!index.holdsRows()
                && (sorted == expressions.size() || !index.isBtree())
                && primary != null
                && primary.parts().stream().noneMatch(this::isOutdated)) {
            for (var part : primary.parts()) {
                add(order, graph, column(table, relation, part.column()), part);
            }
        }
        return order;
    }

    private static void add(
            List<Path.Order> order, JoinGraph graph, Expr expression, Index.Part part) {
        var canonical = graph.classes.canonical(expression, 0);
        boolean isKnown = graph.level.bits(canonical) == 0;
        if (isKnown
                || order.stream()
                        .anyMatch(key ->
                                key.expression().equals(canonical)
                                        && CollatedOperators.isDeterministic(key.family()))) {
            return;
        }
        int family = family(graph.level, part);
        order.add(new Path.Order(canonical, family, part.isDescending(), part.areNullsFirst()));
    }
}
