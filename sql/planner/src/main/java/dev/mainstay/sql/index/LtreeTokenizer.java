package dev.mainstay.sql.index;

import dev.mainstay.sql.index.TokenQuery.Span;
import dev.mainstay.sql.index.TokenQuery.Token;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.type.LabelPattern;
import dev.mainstay.sql.type.Lquery;
import dev.mainstay.sql.type.Ltree;
import dev.mainstay.sql.type.PgArray;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/// The GiST classes of `ltree` and `ltree[]`. A path has one token in the order of the paths, so a
/// subtree is one span. That token is cut if it is long. So a path also has a hash of each
/// ancestor, itself included, that reaches beyond the cut.
record LtreeTokenizer(ScalarTokenizer paths) implements Tokenizer {

    /// The first byte of an ancestor's hash. The tokens of `paths` begin with 1.
    private static final int ANCESTOR = 2;

    /// The most paths that a query lists for one operand.
    private static final int PATHS_MAX = 256;

    @Override
    public void tokens(Object value, Consumer<byte[]> to) {
        if (value instanceof PgArray array) {
            Ltree.elements(array, Ltree.class).forEach(path -> tokens(path, to));
            return;
        }
        paths.tokens(value, to);
        var key = ((Ltree) value).sortKey();
        long hash = TokenBytes.HASH_SEED;
        int hashed = 0;
        for (int end = 0; end < key.length; end++) {
            if ((key[end] == 0 || key[end] == 1) && isCut(end + 1)) {
                hash = TokenBytes.hash(hash, Arrays.copyOfRange(key, hashed, end));
                hashed = end;
                to.accept(ancestor(hash));
            }
        }
    }

    private static boolean isCut(int keyLength) {
        return 1 + keyLength > TokenBytes.KEY_BYTES_MAX;
    }

    private static byte[] ancestor(long hash) {
        return new KeyBuilder().int1(ANCESTOR).int8(hash).toByteArray();
    }

    @Override
    public TokenQuery query(String operator, Object operand, ToDoubleFunction<String> settings) {
        return switch (operator) {
            case "<@" -> subtree((Ltree) operand);
            case "@>" -> ancestors(((Ltree) operand).labels());
            case "~" -> matching((Lquery) operand);
            // The scan's filter raises the error for a NULL among the patterns.
            case "?" ->
                    TokenQuery.or(
                            Arrays.stream(((PgArray) operand).elements())
                                    .map(one ->
                                            one == null ? TokenQuery.all() : matching((Lquery) one))
                                    .toList());
            case "@" -> TokenQuery.all();
            default -> paths.query(operator, operand, settings);
        };
    }

    private TokenQuery exactly(Ltree path) {
        return new Token(paths.token(path));
    }

    private TokenQuery subtree(Ltree root) {
        if (root.text().isEmpty()) {
            return TokenQuery.all();
        }
        var key = root.sortKey();
        if (isCut(key.length)) {
            var labels = Arrays.copyOf(key, key.length - 1);
            return new Token(ancestor(TokenBytes.hash(TokenBytes.HASH_SEED, labels)));
        }
        // The root's token ends with 0, where those of its descendants go on with 1.
        var from = paths.token(root);
        var to = from.clone();
        to[to.length - 1] = 2;
        return TokenQuery.spans(List.of(new Span(from, to)));
    }

    private TokenQuery ancestors(List<String> labels) {
        return labels.size() >= PATHS_MAX
                ? TokenQuery.all()
                : TokenQuery.or(
                        IntStream.rangeClosed(0, labels.size())
                                .mapToObj(levels -> exactly(Ltree.of(labels.subList(0, levels))))
                                .toList());
    }

    /// Searches the subtrees that the pattern's leading plain labels name.
    private TokenQuery matching(Lquery pattern) {
        var roots = List.of(new Ltree(""));
        int levels = 0;
        for (var item : pattern.items()) {
            if (!isPlain(item)
                    || (roots.size() > 1 && (long) roots.size() * item.choices().size() > PATHS_MAX)
                    || ++levels > PATHS_MAX) {
                return TokenQuery.or(roots.stream().map(this::subtree).toList());
            }
            var labels = item.choices().stream().map(choice -> new Ltree(choice.word())).toList();
            roots = roots.stream().flatMap(root -> labels.stream().map(root::concat)).toList();
        }
        return TokenQuery.or(roots.stream().map(this::exactly).toList());
    }

    private static boolean isPlain(Lquery.Item item) {
        return item.low() == 1
                && item.high() == 1
                && !item.isNegated()
                && !item.choices().isEmpty()
                && item.choices().stream().allMatch(LabelPattern::isExact);
    }
}
