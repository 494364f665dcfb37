package dev.mainstay.sql.index;

import dev.mainstay.sql.function.extension.Trigrams;
import dev.mainstay.sql.index.TokenQuery.Token;
import dev.mainstay.sql.row.KeyBuilder;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/// A token for each trigram of a text: the classes of `pg_trgm`.
///
/// @param isAscii true in a database with LC_CTYPE "C"
record TrigramTokenizer(boolean isAscii) implements Tokenizer {

    /// Similarities are rounded to `real`, so one just below the threshold may pass.
    private static final double ROUNDING = 1 - 1e-6;

    private static byte[] token(int trigram) {
        return new KeyBuilder().int4(1 << 24 | trigram).toByteArray();
    }

    private String words(Object value) {
        return isAscii ? Trigrams.inAscii((String) value) : (String) value;
    }

    @Override
    public void tokens(Object value, Consumer<byte[]> to) {
        for (int trigram : Trigrams.of(words(value))) {
            to.accept(token(trigram));
        }
    }

    @Override
    public TokenQuery query(String operator, Object operand, ToDoubleFunction<String> settings) {
        var text = words(operand);
        return switch (operator) {
            case "=" -> all(Trigrams.of(text));
            case "~~", "~~*" -> all(Trigrams.requiredByLike(text));
            case "~", "~*" -> matching((String) operand, operator.equals("~*"));
            case "%" -> similar(text, settings.applyAsDouble("pg_trgm.similarity_threshold"));
            case "%>" -> similar(text, settings.applyAsDouble("pg_trgm.word_similarity_threshold"));
            case "%>>" ->
                    similar(
                            text,
                            settings.applyAsDouble("pg_trgm.strict_word_similarity_threshold"));
            default -> TokenQuery.all();
        };
    }

    private static List<TokenQuery> each(int[] trigrams) {
        return Arrays.stream(trigrams).<TokenQuery>mapToObj(one -> new Token(token(one))).toList();
    }

    private static TokenQuery all(int[] trigrams) {
        return TokenQuery.and(each(trigrams));
    }

    private TokenQuery matching(String pattern, boolean isAnyCase) {
        return TokenQuery.or(
                Trigrams.requiredByRegex(pattern, isAnyCase, isAscii).stream()
                        .map(TrigramTokenizer::all)
                        .toList());
    }

    /// No similarity exceeds the share of the text's trigrams that the row has.
    private static TokenQuery similar(String text, double threshold) {
        var trigrams = Trigrams.of(text);
        return TokenQuery.atLeast(
                (int) Math.ceil(threshold * ROUNDING * Math.max(1, trigrams.length)),
                each(trigrams));
    }
}
