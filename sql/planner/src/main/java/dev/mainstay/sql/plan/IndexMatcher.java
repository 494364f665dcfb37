package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.function.BuiltInCasts;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.plan.tree.IndexCondition.Comparison;
import dev.mainstay.sql.plan.tree.IndexCondition.Operand;
import dev.mainstay.sql.plan.tree.IndexCondition.Strategy;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Matches conditions to the columns of one index, from its first column on. PostgreSQL's
/// counterpart is `match_clauses_to_index`.
final class IndexMatcher {
    /// The operators `<<` and `<<=` of `inet`.
    private static final Set<Integer> SUBNET = Set.of(931, 932);

    /// A column is skipped only if the table has at least so many rows for each of its values.
    private static final int ROWS_PER_SKIP_MIN = Thresholds.of(20, 1);

    private final IndexExpressions source;
    private final Index index;
    private final List<Clause> clauses;

    /// What a clause says about an index column. With `isExact` it says nothing more.
    private record Match(Clause clause, IndexCondition condition, boolean isExact) {}

    IndexMatcher(IndexExpressions source, List<Clause> clauses) {
        this.source = source;
        this.index = source.index();
        this.clauses = source.table().level.policies.forIndexes(source.table(), clauses);
    }

    /// Returns the narrowest bounds. If they have several arrays, whose seeks multiply, also
    /// returns bounds with fewer arrays. Further bounds skip columns that have few values.
    List<IndexUse> matches() {
        if (!index.isBtree()) {
            return new TokenMatcher(source).matches(clauses);
        }
        var columns = new ArrayList<List<Match>>();
        int last = -1;
        for (int position = 0; position < index.parts().size(); position++) {
            var matches = new ArrayList<Match>();
            for (var clause : clauses) {
                collect(clause, position, matches);
            }
            columns.add(matches);
            last = matches.isEmpty() ? last : position;
        }
        var use = match(columns, Integer.MAX_VALUE, Map.of());
        var uses = new ArrayList<>(List.of(use));
        for (int arrays = 1; arrays < use.arrays(); arrays++) {
            uses.add(match(columns, arrays, Map.of()));
        }
        var skips = new HashMap<Integer, IndexCondition>();
        while (use.keys().size() < last) {
            var skip = skip(use.keys().size());
            if (skip == null) {
                break;
            }
            skips.put(use.keys().size(), skip);
            use = match(columns, Integer.MAX_VALUE, skips);
            if (use.bounding().size() > uses.getFirst().bounding().size()
                    || use.keys().size() >= last) {
                uses.add(use);
            }
        }
        return uses;
    }

    /// Returns null unless a column is known to have few values, and the scan can find their ends
    /// in the keys.
    private @Nullable IndexCondition skip(int position) {
        var table = source.table();
        var estimates = new ColumnEstimates(table.level);
        var column = source.expressions().get(position);
        double values = estimates.distinct(column);
        return estimates.hasStatistics(column)
                        && values * ROWS_PER_SKIP_MIN <= table.unfilteredRows
                        && !source.isOutdated()
                        && !index.mayHaveStaleEntries()
                        && position
                                < EntryColumns.of(
                                                source.relation(),
                                                index,
                                                table.level.planning.context.catalog())
                                        .ofIndex()
                                        .size()
                ? new IndexCondition.Skip((long) values)
                : null;
    }

    /// @param columns the matches of each column
    /// @param arraysMax how many columns may be looked up by `= ANY`
    /// @param skips the skipped columns by their positions
    private IndexUse match(
            List<List<Match>> columns, int arraysMax, Map<Integer, IndexCondition> skips) {
        var keys = new ArrayList<IndexCondition>();
        var matched = new ArrayList<Match>();
        int arrays = 0;
        for (var matches : columns) {
            var key = key(matches, false);
            if (key == null && arrays++ < arraysMax) {
                key = key(matches, true);
            }
            var condition = key == null ? skips.get(keys.size()) : key.condition();
            if (condition == null) {
                return use(keys, matched, isSorted(keys.size()) ? matches : List.of());
            }
            keys.add(condition);
            if (key != null) {
                matched.add(key);
            }
        }
        return use(keys, matched, List.of());
    }

    /// Returns a match that fixes the column to one value or, with `isAny`, to those of an array.
    private static @Nullable Match key(List<Match> matches, boolean isAny) {
        for (var match : matches) {
            boolean isKey =
                    switch (match.condition()) {
                        case Comparison c ->
                                c.strategy() == Strategy.EQUAL
                                        && c.isAny() == isAny
                                        && match.isExact();
                        case IndexCondition.NullTest c -> !c.isNot();
                        case IndexCondition.RowComparison _,
                                IndexCondition.Prefix _,
                                IndexCondition.Skip _,
                                IndexCondition.Nearest _,
                                IndexCondition.Search _ ->
                                false;
                    };
            if (isKey) {
                return match;
            }
        }
        return null;
    }

    private IndexUse use(List<IndexCondition> keys, List<Match> matched, List<Match> range) {
        var exact = new LinkedHashSet<Clause>();
        var bounding = new LinkedHashSet<Clause>();
        clauses.stream().filter(source::implies).forEach(exact::add);
        for (var match : matched) {
            bounding.add(match.clause());
            exact.add(match.clause());
        }
        for (var match : range) {
            bounding.add(match.clause());
            // A range that spans the elements of `= ANY` also has the values between them.
            if (match.isExact()
                    && !(match.condition() instanceof Comparison c
                            && c.strategy() == Strategy.EQUAL)) {
                exact.add(match.clause());
            }
        }
        boolean isOutdated = source.isOutdated();
        boolean isUnique =
                index.isAlwaysUnique()
                        && !isOutdated
                        && keys.size() == index.parts().size()
                        && keys.stream().allMatch(key -> key instanceof Comparison c && !c.isAny());
        return new IndexUse(
                index,
                Simplifier.conjuncts(source.predicate()),
                List.copyOf(keys),
                range.stream().map(Match::condition).toList(),
                // The scan reads a whole outdated index for an ambiguous value, and a stale entry
                // says nothing about its row.
                isOutdated || index.mayHaveStaleEntries() ? List.of() : List.copyOf(exact),
                List.copyOf(bounding),
                false,
                isUnique,
                IndexUse.Entries.UNUSED);
    }

    private void collect(Clause clause, int position, List<Match> to) {
        var condition = clause.expression;
        var found =
                source.isKey(condition, position) ? truth(true) : condition(condition, position);
        if (found != null) {
            to.add(new Match(clause, found, isExact(found)));
        } else if (condition instanceof Expr.OperatorCall call) {
            subnet(call, position).forEach(bound -> to.add(new Match(clause, bound, false)));
        }
    }

    private static boolean isExact(IndexCondition condition) {
        return switch (condition) {
            case Comparison c ->
                    IndexBoundValues.isExact(c.operand().type(), c.operand().columnType());
            case IndexCondition.NullTest _ -> true;
            case IndexCondition.RowComparison _,
                    IndexCondition.Prefix _,
                    IndexCondition.Skip _,
                    IndexCondition.Nearest _,
                    IndexCondition.Search _ ->
                    false;
        };
    }

    private @Nullable IndexCondition condition(Expr condition, int position) {
        var prefix = LikePrefix.of(condition);
        if (prefix != null) {
            return source.isKey(prefix.text(), position)
                            && source.isKnownBeforeScan(prefix.condition().pattern())
                            && prefix.suits(family(position))
                    ? prefix.condition()
                    : null;
        }
        return switch (condition) {
            case Expr.OperatorCall call
                    when call.kind() == OperatorForm.PLAIN && call.arguments().size() == 2 -> {
                var left = call.arguments().getFirst();
                var right = call.arguments().getLast();
                var found = comparison(call.operator(), left, right, position, false);
                yield found != null
                        ? found
                        : comparison(commutator(call.operator()), right, left, position, false);
            }
            case Expr.ScalarArrayCall call when !call.isAll() ->
                    comparison(call.operator(), call.scalar(), call.array(), position, true);
            case Expr.RowCompare rows -> {
                var found = rows(rows.operators(), rows.left(), rows.right(), position);
                var commuted = rows.operators().stream().map(IndexMatcher::commutator).toList();
                yield found != null ? found : rows(commuted, rows.right(), rows.left(), position);
            }
            case Expr.NullTest test when !test.isRow() && source.isKey(test.argument(), position) ->
                    new IndexCondition.NullTest(test.isNot());
            case Expr.BooleanTest(var argument, Boolean value, boolean isNot, _)
                    when value != null && !isNot && source.isKey(argument, position) ->
                    truth(value);
            case Expr.Bool e
                    when e.kind() == Expr.BoolKind.NOT
                            && source.isKey(e.arguments().getFirst(), position) ->
                    truth(false);
            default -> null;
        };
    }

    private static int commutator(int operator) {
        return BuiltInOperators.get(operator).commutator();
    }

    static IndexCondition truth(boolean value) {
        var operand = new Operand(value ? Simplifier.TRUE : Simplifier.FALSE, Oids.BOOL, Oids.BOOL);
        return new Comparison(Strategy.EQUAL, operand, false);
    }

    private @Nullable Comparison comparison(
            int operator, Expr key, Expr value, int position, boolean isAny) {
        int strategy = OperatorFamilies.strategy(operator, family(position));
        if (strategy == 0) {
            return null;
        }
        var types = BuiltInOperators.get(operator);
        int columnType = source.isKey(key, position) ? types.left() : widenedKeyType(key, position);
        // An anonymous row may have fields of other types, and so other keys.
        boolean isOtherRow = columnType == Oids.RECORD && !isAny && key.type() != value.type();
        return columnType == 0 || isOtherRow || !source.isKnownBeforeScan(value)
                ? null
                : new Comparison(
                        Strategy.of(strategy),
                        new Operand(value, types.right(), columnType),
                        isAny);
    }

    /// Returns the column's type if the expression casts the column to a wider integer, else 0.
    private int widenedKeyType(Expr expression, int position) {
        if (expression instanceof Expr.FunctionCall call
                && (call.type() == Oids.INT8 || call.type() == Oids.INT4)
                && call.arguments().size() == 1
                && source.isKey(call.arguments().getFirst(), position)) {
            int type = call.arguments().getFirst().type();
            var cast =
                    type == Oids.INT2 || type == Oids.INT4
                            ? BuiltInCasts.of(type, call.type())
                            : null;
            return cast != null && cast.function() == call.function() ? type : 0;
        }
        return 0;
    }

    /// Matches as many leading fields of `(a, b) > (1, 2)` as the index has in that order.
    private @Nullable IndexCondition rows(
            List<Integer> operators, List<Expr> keys, List<Expr> values, int position) {
        var parts = index.parts();
        var operands = new ArrayList<Operand>();
        Strategy strategy = null;
        for (int i = 0; i < keys.size() && position + i < parts.size(); i++) {
            var field =
                    comparison(operators.get(i), keys.get(i), values.get(i), position + i, false);
            if (field == null
                    || !isSorted(position + i)
                    || parts.get(position + i).isDescending()
                            != parts.get(position).isDescending()) {
                break;
            }
            strategy = field.strategy();
            operands.add(field.operand());
        }
        if (strategy == null) {
            return null;
        }
        // The remaining fields decide about the rows that equal the matched fields.
        var inclusive =
                strategy.isLowerBound() ? Strategy.GREATER_OR_EQUAL : Strategy.LESS_OR_EQUAL;
        return new IndexCondition.RowComparison(
                operands.size() == keys.size() ? strategy : inclusive, operands);
    }

    /// Bounds `address << network` by the network's first and last address.
    private List<IndexCondition> subnet(Expr.OperatorCall written, int position) {
        var call =
                SUBNET.contains(written.operator()) ? written : OperatorFamilies.commuted(written);
        if (call == null
                || !SUBNET.contains(call.operator())
                || !source.isKey(call.arguments().getFirst(), position)
                || !source.isKnownBeforeScan(call.arguments().getLast())) {
            return List.of();
        }
        var network = call.arguments().getLast();
        var first = inetCall("network", network);
        var last =
                inetCall(
                        "set_masklen",
                        inetCall("broadcast", network),
                        new Expr.Const(Oids.INT4, -1, -1, 0));
        return List.of(
                new Comparison(
                        Strategy.GREATER_OR_EQUAL, new Operand(first, Oids.INET, Oids.INET), false),
                new Comparison(
                        Strategy.LESS_OR_EQUAL, new Operand(last, Oids.INET, Oids.INET), false));
    }

    private static Expr inetCall(String name, Expr... arguments) {
        var function =
                BuiltInProcedures.named(name).stream()
                        .filter(one -> one.argumentTypes().getFirst() == Oids.INET)
                        .findFirst()
                        .orElseThrow();
        return new Expr.FunctionCall(
                function.oid(), function.returnType(), -1, Expr.Form.CALL, List.of(arguments), 0);
    }

    private boolean isSorted(int position) {
        return !source.isOutdated(index.parts().get(position));
    }

    private int family(int position) {
        return IndexExpressions.family(source.table().level, index.parts().get(position));
    }
}
