package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.index.OperatorClass;
import dev.mainstay.sql.index.TokenIndex;
import dev.mainstay.sql.index.TokenQuery;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Matches conditions to the columns of a GIN, GiST, SP-GiST, hash or BRIN index. Each column
/// counts by itself, and every condition is rechecked on the rows.
final class TokenMatcher {

    /// The value of the similarity thresholds while a plan is made.
    private static final double ASSUMED_THRESHOLD = 0.5;

    private static final int BOOL_EQUAL = 91;

    private final IndexExpressions source;
    private final Index index;

    TokenMatcher(IndexExpressions source) {
        this.source = source;
        index = source.index();
    }

    /// Returns the use of the index for these conditions, or none if it has no use.
    List<IndexUse> matches(List<Clause> clauses) {
        var searches = new ArrayList<IndexCondition>();
        var bounding = new ArrayList<Clause>();
        for (var clause : clauses) {
            for (int position = 0; position < index.parts().size(); position++) {
                var search = search(clause.expression, position);
                if (search != null && isSelective(search)) {
                    searches.add(search);
                    bounding.add(clause);
                    break;
                }
            }
        }
        if (searches.isEmpty() || source.isOutdated()) {
            return List.of();
        }
        // Nothing is exact, not even a partial index's predicate: the scan may read the whole
        // table.
        return List.of(
                new IndexUse(
                        index,
                        Simplifier.conjuncts(source.predicate()),
                        searches,
                        List.of(),
                        List.of(),
                        bounding,
                        false,
                        false,
                        IndexUse.Entries.UNUSED));
    }

    IndexCondition.@Nullable Search search(Expr condition, int position) {
        if (condition.type() == Oids.BOOL && source.isKey(condition, position)) {
            return search(BOOL_EQUAL, condition, Simplifier.TRUE, position, false);
        }
        return switch (condition) {
            case Expr.OperatorCall call
                    when call.kind() == OperatorForm.PLAIN && call.arguments().size() == 2 -> {
                var left = call.arguments().getFirst();
                var right = call.arguments().getLast();
                var found = search(call.operator(), left, right, position, false);
                var operator = BuiltInOperators.of(call.operator());
                yield found != null || operator == null
                        ? found
                        : search(operator.commutator(), right, left, position, false);
            }
            case Expr.ScalarArrayCall call when !call.isAll() ->
                    search(call.operator(), call.scalar(), call.array(), position, true);
            case Expr.Bool e when e.kind() == Expr.BoolKind.NOT ->
                    search(BOOL_EQUAL, e.arguments().getFirst(), Simplifier.FALSE, position, false);
            case Expr.NullTest test
                    when !test.isRow()
                            && !test.isNot()
                            && IndexMethod.of(index.method()).canSearchNulls()
                            && source.isKey(test.argument(), position) ->
                    new IndexCondition.Search(position, "IS NULL", null, false);
            default -> null;
        };
    }

    private IndexCondition.@Nullable Search search(
            int oid, Expr key, Expr value, int position, boolean isAny) {
        if (!supports(index.parts().get(position), oid)
                || !source.isKey(key, position)
                || !source.isKnownBeforeScan(value)) {
            return null;
        }
        var operator = BuiltInOperators.get(oid);
        // An anonymous row may have fields of other types, and so other tokens.
        if (operator.left() == Oids.RECORD && (isAny || key.type() != value.type())) {
            return null;
        }
        return new IndexCondition.Search(
                position,
                operator.name(),
                new IndexCondition.Operand(value, operator.right(), operator.left()),
                isAny);
    }

    private static boolean supports(Index.Part part, int operator) {
        int plain = CollatedOperators.plain(operator);
        return OperatorClass.of(part.operatorClass()).supports(plain)
                // What matches by the letters of ASCII also has the trigrams of Unicode.
                && (CollatedOperators.of(plain, part.collator()) == operator
                        || CollatedOperators.collator(operator).isAscii())
                // The operators for patterns need the order of code points.
                && (part.collator().isC() || !BuiltInOperators.get(plain).name().matches("[~^].*"));
    }

    /// Returns false if a constant is known to find every row, as `LIKE '%a%'` does.
    private boolean isSelective(IndexCondition.Search search) {
        if (search.isAny()
                || search.operand() == null
                || !(search.operand().value() instanceof Expr.Const known)) {
            return true;
        }
        return tokens().isScalar(search.position()) || !query(search, known.value()).isAll();
    }

    /// Returns the query for one value. That of a scalar column finds every row, since the value
    /// may need a conversion first.
    TokenQuery query(IndexCondition.Search search, @Nullable Object value) {
        var tokens = tokens();
        return tokens.isScalar(search.position())
                ? TokenQuery.all()
                : tokens.query(
                        List.of(
                                new TokenIndex.Term(
                                        search.position(),
                                        tokens.query(
                                                search.position(),
                                                search.operator(),
                                                value,
                                                _ -> ASSUMED_THRESHOLD))));
    }

    private TokenIndex tokens() {
        return new TokenIndex(index, source.table().level.planning.context.catalog()::requireType);
    }
}
