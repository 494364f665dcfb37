package dev.mainstay.sql.function.search;

import static dev.mainstay.sql.function.StrictArguments.int4;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.ComparisonFunctions;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.TsQuery;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.search.QueryParser;
import dev.mainstay.sql.type.search.TsQueryCodec;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The operators and functions of tsquery that need no configuration.
final class QueryFunctions {

    private QueryFunctions() {}

    static void register(Builtins builtins) {
        ComparisonFunctions.add(
                builtins, "tsquery_", "", "tsquery_cmp", new TsQueryCodec()::compare);
        builtins.two("tsquery_and", (_, a, b) -> join(TsQuery.Operator.AND, 0, a, b))
                .two("tsquery_or", (_, a, b) -> join(TsQuery.Operator.OR, 0, a, b))
                .two("tsquery_phrase", (_, a, b) -> join(TsQuery.Operator.PHRASE, 1, a, b))
                .many(
                        "tsquery_phrase_distance",
                        (_, a) ->
                                join(
                                        TsQuery.Operator.PHRASE,
                                        QueryParser.checkDistance(int4(a[2])),
                                        a[0],
                                        a[1]))
                .one("tsquery_not", (_, a) -> query(a).negated())
                .two("tsq_mcontains", (_, a, b) -> lexemes(query(a)).containsAll(lexemes(query(b))))
                .two(
                        "tsq_mcontained",
                        (_, a, b) -> lexemes(query(b)).containsAll(lexemes(query(a))))
                .one("tsquery_numnode", (_, a) -> query(a).nodes().size())
                .one("tsquerytree", (call, a) -> indexableText(call, query(a)));
    }

    static TsQuery query(@Nullable Object value) {
        return (TsQuery) Objects.requireNonNull(value);
    }

    private static TsQuery join(
            TsQuery.Operator operator, int distance, @Nullable Object a, @Nullable Object b) {
        return query(a).join(operator, distance, query(b));
    }

    private static Set<Bytes> lexemes(TsQuery query) {
        return query.operands().stream().map(TsQuery.Operand::utf8).collect(Collectors.toSet());
    }

    /// Implements `querytree`.
    private static String indexableText(CallSite call, TsQuery query) {
        var root = query.root();
        if (root == null) {
            return "";
        }
        var kept = withoutNegations(root);
        return kept == null ? "T" : call.format(Types.get(Oids.TSQUERY), new TsQuery(kept));
    }

    /// Returns the part of a query that an index can search for, or null if there is none.
    private static TsQuery.@Nullable Node withoutNegations(TsQuery.Node node) {
        if (!(node instanceof TsQuery.Binary binary)) {
            return node instanceof TsQuery.Not ? null : node;
        }
        var left = withoutNegations(binary.left());
        var right = withoutNegations(binary.right());
        if (left != null && right != null) {
            return new TsQuery.Binary(binary.operator(), binary.distance(), left, right);
        }
        return binary.operator() == TsQuery.Operator.OR ? null : left == null ? right : left;
    }
}
