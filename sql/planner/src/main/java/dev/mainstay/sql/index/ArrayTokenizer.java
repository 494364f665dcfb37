package dev.mainstay.sql.index;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.index.TokenQuery.Token;
import dev.mainstay.sql.row.KeyEncoder;
import dev.mainstay.sql.type.PgArray;
import java.util.ArrayList;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/// A token for each element of an array: GIN's `array_ops`.
record ArrayTokenizer(KeyEncoder element) implements Tokenizer {

    private static final byte[] EMPTY = {2};
    private static final byte[] NULL_ELEMENT = {3};

    @Override
    public void tokens(Object value, Consumer<byte[]> to) {
        var elements = ((PgArray) value).elements();
        if (elements.length == 0) {
            to.accept(EMPTY);
        }
        for (var one : elements) {
            to.accept(one == null ? NULL_ELEMENT : TokenBytes.of(element, one));
        }
    }

    @Override
    public TokenQuery query(String operator, Object operand, ToDoubleFunction<String> settings) {
        var parts = new ArrayList<TokenQuery>();
        if (operator.equals("=")) {
            tokens(operand, token -> parts.add(new Token(token)));
            return TokenQuery.and(parts);
        }
        for (var one : ((PgArray) operand).elements()) {
            Interrupts.check();
            parts.add(one == null ? TokenQuery.none() : new Token(TokenBytes.of(element, one)));
        }
        if (operator.equals("<@")) {
            parts.add(new Token(EMPTY));
        }
        return operator.equals("@>") ? TokenQuery.and(parts) : TokenQuery.or(parts);
    }
}
