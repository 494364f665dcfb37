package dev.mainstay.sql.plan;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.PartitionKey;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.plan.tree.PartitionFilter;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Matches a query's conditions with the key of a partitioned table, like PostgreSQL's
/// `gen_partprune_steps`. A condition that does not match restricts nothing.
final class PartitionMatcher {
    private final BaseTable table;
    private final PartitionKey key;

    /// The parts of the key as expressions of the query.
    private final List<Expr> expressions = new ArrayList<>();

    /// @param named the table that the query names; `partitioned` is that table or a descendant
    PartitionMatcher(BaseTable table, Relation named, Relation partitioned) {
        this.table = table;
        key = requireNonNull(partitioned.inheritance().key());
        for (var part : key.parts()) {
            var text = part.expression();
            expressions.add(
                    Simplifier.withoutRelabel(
                            text == null
                                    ? IndexExpressions.column(
                                            table,
                                            named,
                                            requireNonNull(
                                                            named.column(
                                                                    partitioned
                                                                            .column(part.column())
                                                                            .name()))
                                                    .number())
                                    : IndexExpressions.read(table, named, text, 0)));
        }
    }

    /// Returns whether the partitions' order is that of these sort keys, or its reverse.
    boolean givesOrder(List<Path.Order> order) {
        var first = order.getFirst();
        return key.strategy() == PartitionKey.Strategy.RANGE
                && (expressions.size() == 1 || order.size() == 1)
                && first.family() == family(0)
                && first.expression().equals(table.level.orders.canonical(expressions.getFirst()));
    }

    private int family(int part) {
        return IndexExpressions.family(table.level, key.parts().get(part));
    }

    /// @param isForPlanning whether to use only the values that are the same in every run
    PartitionFilter filter(List<Expr> conditions, boolean isForPlanning) {
        var filter = new PartitionFilter(new ArrayList<>(), new ArrayList<>());
        conditions.forEach(condition -> add(condition, isForPlanning, filter));
        return filter;
    }

    private void add(Expr condition, boolean isForPlanning, PartitionFilter to) {
        Interrupts.check();
        if (condition instanceof Expr.Bool all && all.kind() == Expr.BoolKind.AND) {
            all.arguments().forEach(part -> add(part, isForPlanning, to));
        } else if (condition instanceof Expr.Bool any && any.kind() == Expr.BoolKind.OR) {
            var choice =
                    any.arguments().stream()
                            .map(part -> filter(List.of(part), isForPlanning))
                            .toList();
            if (choice.stream().noneMatch(PartitionFilter::isEmpty)) {
                to.choices().add(choice);
            }
        } else {
            for (int part = 0; part < expressions.size(); part++) {
                var test = test(condition, part);
                if (test != null && (!isForPlanning || isConstant(test))) {
                    to.tests().add(new PartitionFilter.Test(part, test));
                }
            }
        }
    }

    /// A comparison of a moment with a local time depends on the session's time zone.
    private static boolean isConstant(IndexCondition test) {
        return !(test instanceof IndexCondition.Comparison(_, var operand, _))
                || (operand.value() instanceof Expr.Const
                        && (operand.type() == Oids.TIMESTAMPTZ)
                                == (operand.columnType() == Oids.TIMESTAMPTZ));
    }

    private boolean isPart(Expr expression, int part) {
        return Simplifier.withoutRelabel(expression).equals(expressions.get(part));
    }

    private @Nullable IndexCondition test(Expr condition, int part) {
        return switch (condition) {
            case Expr _ when isPart(condition, part) -> IndexMatcher.truth(true);
            case Expr.Bool not when isPart(not.arguments().getFirst(), part) ->
                    IndexMatcher.truth(false);
            case Expr.BooleanTest test when isPart(test.argument(), part) -> {
                var value = test.value();
                if (value == null) {
                    yield new IndexCondition.NullTest(test.isNot());
                }
                yield test.isNot() ? null : IndexMatcher.truth(value);
            }
            case Expr.NullTest test when !test.isRow() && isPart(test.argument(), part) ->
                    new IndexCondition.NullTest(test.isNot());
            case Expr.ScalarArrayCall call when !call.isAll() && isPart(call.scalar(), part) ->
                    comparison(call.operator(), call.array(), true, part);
            case Expr.OperatorCall call
                    when call.kind() == OperatorForm.PLAIN && call.arguments().size() == 2 -> {
                var turned =
                        isPart(call.arguments().getFirst(), part)
                                ? call
                                : OperatorFamilies.commuted(call);
                yield turned != null && isPart(turned.arguments().getFirst(), part)
                        ? comparison(turned.operator(), turned.arguments().getLast(), false, part)
                        : null;
            }
            default -> null;
        };
    }

    private @Nullable IndexCondition comparison(int operator, Expr value, boolean isAny, int part) {
        int strategy = OperatorFamilies.strategy(operator, family(part));
        if (strategy == 0
                || TableSets.overlap(table.level.bits(value), table.bit)
                || VolatilityCheck.isVolatile(value)) {
            return null;
        }
        var types = BuiltInOperators.get(operator);
        return types.left() == Oids.RECORD
                ? null
                : new IndexCondition.Comparison(
                        IndexCondition.Strategy.of(strategy),
                        new IndexCondition.Operand(value, types.right(), types.left()),
                        isAny);
    }
}
