package dev.mainstay.sql.index;

import dev.mainstay.sql.error.Interrupts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The rows that an index must return for a condition, in terms of tokens. A query may find more
/// rows than the condition accepts, but never fewer. Build queries by the static methods, which
/// simplify them.
public sealed interface TokenQuery {

    /// Returns every row, even one without tokens: the index is of no help.
    static TokenQuery all() {
        return new AtLeast(0, List.of());
    }

    static TokenQuery none() {
        return new AtLeast(1, List.of());
    }

    /// The rows that have a token. Their entries are in the order of the rows' keys.
    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    record Token(byte[] bytes) implements TokenQuery {}

    /// The rows that have a token in one of the spans, which ascend and do not overlap.
    record Spans(List<Span> spans, TokenFilter filter) implements TokenQuery {}

    /// The tokens with `from <= token < to`.
    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    record Span(byte[] from, byte[] to) {

        /// Returns the tokens that begin with a prefix, whose first byte is not 255.
        public static Span of(byte[] prefix) {
            int length = prefix.length;
            while (prefix[length - 1] == (byte) 0xFF) {
                length--;
            }
            var end = Arrays.copyOf(prefix, length);
            end[length - 1]++;
            return new Span(prefix, end);
        }
    }

    /// The rows that at least `count` of the parts find. AND and OR are the two extremes.
    record AtLeast(int count, List<TokenQuery> parts) implements TokenQuery {}

    /// Rejects entries of a span before their rows are fetched.
    interface TokenFilter {
        TokenFilter ANY = (_, _) -> true;

        /// @param end the offset in `key` at which the token ends
        boolean accepts(byte[] key, int end);
    }

    static TokenQuery prefixed(byte[] prefix) {
        return spans(List.of(Span.of(prefix)));
    }

    static TokenQuery spans(List<Span> spans) {
        return spans(spans, TokenFilter.ANY);
    }

    static TokenQuery spans(List<Span> spans, TokenFilter filter) {
        var kept =
                spans.stream()
                        .filter(span -> Arrays.compareUnsigned(span.from, span.to) < 0)
                        .toList();
        return kept.isEmpty() ? none() : new Spans(kept, filter);
    }

    static TokenQuery and(List<TokenQuery> parts) {
        return atLeast(parts.size(), parts);
    }

    static TokenQuery or(List<TokenQuery> parts) {
        return atLeast(1, parts);
    }

    static TokenQuery atLeast(int count, List<TokenQuery> parts) {
        var kept = new ArrayList<TokenQuery>();
        int needed = count;
        for (var part : parts) {
            Interrupts.check();
            if (part.isAll()) {
                needed--;
            } else if (!part.equals(none())) {
                kept.add(part);
            }
        }
        if (needed <= 0 || needed > kept.size()) {
            return needed <= 0 ? all() : none();
        }
        if (kept.size() == 1) {
            return kept.getFirst();
        }
        boolean isAnd = needed == kept.size();
        var flat = new ArrayList<TokenQuery>();
        for (var part : kept) {
            if (part instanceof AtLeast(int inner, var nested)
                    && (isAnd ? inner == nested.size() : needed == 1 && inner == 1)) {
                flat.addAll(nested);
            } else {
                flat.add(part);
            }
        }
        return new AtLeast(isAnd ? flat.size() : needed, flat);
    }

    default boolean isAll() {
        return this instanceof AtLeast some && some.count == 0;
    }

    /// Returns the same query for tokens that stand behind a prefix.
    default TokenQuery behind(byte[] prefix) {
        Interrupts.check();
        return switch (this) {
            case Token(var bytes) -> new Token(TokenBytes.concat(prefix, bytes));
            case Spans(var spans, var filter) ->
                    new Spans(
                            spans.stream()
                                    .map(span ->
                                            new Span(
                                                    TokenBytes.concat(prefix, span.from),
                                                    TokenBytes.concat(prefix, span.to)))
                                    .toList(),
                            filter);
            case AtLeast(int count, var parts) ->
                    new AtLeast(count, parts.stream().map(part -> part.behind(prefix)).toList());
        };
    }
}
