package dev.mainstay.sql.index;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.index.TokenQuery.Token;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.type.Hstore;
import dev.mainstay.sql.type.PgArray;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/// A token for each key of an hstore, and one for each key with its value.
record HstoreTokenizer() implements Tokenizer {

    private static final int KEY = 1;
    private static final int PAIR = 2;

    private static byte[] key(String key) {
        return new KeyBuilder()
                .int1(KEY)
                .int8(TokenBytes.hash(TokenBytes.HASH_SEED, key))
                .toByteArray();
    }

    private static byte[] pair(Hstore pairs, int index) {
        long hash = TokenBytes.hash(TokenBytes.HASH_SEED, pairs.keys()[index]);
        var value = pairs.values()[index];
        return new KeyBuilder()
                .int1(PAIR)
                .int8(value == null ? hash : TokenBytes.hash(hash, value))
                .toByteArray();
    }

    @Override
    public void tokens(Object value, Consumer<byte[]> to) {
        var pairs = (Hstore) value;
        for (int i = 0; i < pairs.size(); i++) {
            to.accept(key(pairs.keys()[i]));
            to.accept(pair(pairs, i));
        }
    }

    @Override
    public TokenQuery query(String operator, Object operand, ToDoubleFunction<String> settings) {
        var parts = new CheckedList<TokenQuery>();
        switch (operand) {
            case Hstore pairs ->
                    IntStream.range(0, pairs.size())
                            .forEach(i -> parts.add(new Token(pair(pairs, i))));
            case PgArray keys -> {
                for (var key : keys.elements()) {
                    if (key != null) {
                        parts.add(new Token(key((String) key)));
                    }
                }
            }
            default -> parts.add(new Token(key((String) operand)));
        }
        return operator.equals("?|") ? TokenQuery.or(parts) : TokenQuery.and(parts);
    }
}
