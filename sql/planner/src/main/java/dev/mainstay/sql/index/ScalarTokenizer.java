package dev.mainstay.sql.index;

import dev.mainstay.sql.index.TokenQuery.Span;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.row.KeyEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/// One token for the whole value, in the order of the values. It serves hash indexes, BRIN,
/// `btree_gin`, `btree_gist` and SP-GiST's `text_ops`.
record ScalarTokenizer(KeyEncoder encoder) implements Tokenizer {

    private static final Span VALUES = new Span(new byte[] {1}, new byte[] {2});

    byte[] token(Object value) {
        return TokenBytes.of(encoder, value);
    }

    @Override
    public void tokens(Object value, Consumer<byte[]> to) {
        to.accept(token(value));
    }

    @Override
    public TokenQuery query(String operator, Object operand, ToDoubleFunction<String> settings) {
        if (operator.equals("^@")) {
            var prefix =
                    new KeyBuilder()
                            .int1(1)
                            .raw(((String) operand).getBytes(StandardCharsets.UTF_8));
            return TokenQuery.prefixed(TokenBytes.ordered(prefix.toByteArray()));
        }
        var token = token(operand);
        var ordered = TokenBytes.ordered(token);
        var equal = Span.of(ordered);
        // The values that share a cut token's beginning may lie on either side.
        boolean isCut = ordered.length < token.length;
        var below = new Span(VALUES.from(), isCut ? equal.to() : equal.from());
        var above = new Span(isCut ? equal.from() : equal.to(), VALUES.to());
        return switch (operator) {
            case "=" -> new TokenQuery.Token(token);
            case "<", "~<~" -> TokenQuery.spans(List.of(below));
            case "<=", "~<=~" -> TokenQuery.spans(List.of(new Span(VALUES.from(), equal.to())));
            case ">=", "~>=~" -> TokenQuery.spans(List.of(new Span(equal.from(), VALUES.to())));
            case ">", "~>~" -> TokenQuery.spans(List.of(above));
            case "<>" -> TokenQuery.spans(isCut ? List.of(VALUES) : List.of(below, above));
            default -> TokenQuery.all();
        };
    }

    /// Returns the AND of queries of one column. A row has one token, so their spans can be
    /// intersected, and BETWEEN reads only what lies between its bounds.
    static TokenQuery intersect(List<TokenQuery> queries) {
        var others = new ArrayList<TokenQuery>();
        List<Span> common = null;
        for (var query : queries) {
            if (query instanceof TokenQuery.Spans(var spans, _)) {
                common = common == null ? spans : intersect(common, spans);
            } else {
                others.add(query);
            }
        }
        if (common != null) {
            others.add(TokenQuery.spans(common));
        }
        return TokenQuery.and(others);
    }

    private static List<Span> intersect(List<Span> first, List<Span> second) {
        var common = new ArrayList<Span>();
        for (var a : first) {
            for (var b : second) {
                var from = Arrays.compareUnsigned(a.from(), b.from()) > 0 ? a.from() : b.from();
                var to = Arrays.compareUnsigned(a.to(), b.to()) < 0 ? a.to() : b.to();
                if (Arrays.compareUnsigned(from, to) < 0) {
                    common.add(new Span(from, to));
                }
            }
        }
        return common;
    }
}
