package dev.mainstay.sql.index;

import dev.mainstay.sql.index.TokenQuery.Token;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.type.TsQuery;
import dev.mainstay.sql.type.TsVector;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/// A token for each lexeme of a tsvector or a tsquery. Positions, weights and negations are left to
/// the recheck.
record LexemeTokenizer() implements Tokenizer {

    private static final byte[] EMPTY_QUERY = {2};

    private static KeyBuilder begin(String lexeme) {
        return new KeyBuilder().int1(1).raw(lexeme.getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] token(String lexeme) {
        return TokenBytes.shortened(begin(lexeme).int1(0));
    }

    @Override
    public void tokens(Object value, Consumer<byte[]> to) {
        if (value instanceof TsVector vector) {
            for (int i = 0; i < vector.size(); i++) {
                to.accept(token(vector.lexeme(i)));
            }
        } else if (((TsQuery) value).root() == null) {
            to.accept(EMPTY_QUERY);
        } else {
            ((TsQuery) value).operands().forEach(operand -> to.accept(token(operand.lexeme())));
        }
    }

    @Override
    public TokenQuery query(String operator, Object operand, ToDoubleFunction<String> settings) {
        var query = (TsQuery) operand;
        if (operator.startsWith("@@")) {
            return matching(query);
        }
        var parts = new ArrayList<TokenQuery>();
        query.operands().forEach(one -> parts.add(new Token(token(one.lexeme()))));
        if (operator.equals("@>")) {
            return TokenQuery.and(parts);
        }
        parts.add(new Token(EMPTY_QUERY));
        return TokenQuery.or(parts);
    }

    private static TokenQuery matching(TsQuery query) {
        var stack = new ArrayList<>(List.of(TokenQuery.none()));
        for (var node : query.nodes().reversed()) {
            switch (node) {
                case TsQuery.Operand one ->
                        stack.add(
                                one.isPrefix()
                                        ? TokenQuery.prefixed(
                                                TokenBytes.ordered(
                                                        begin(one.lexeme()).toByteArray()))
                                        : new Token(token(one.lexeme())));
                case TsQuery.Not _ -> stack.set(stack.size() - 1, TokenQuery.all());
                case TsQuery.Binary binary -> {
                    var both = List.of(stack.removeLast(), stack.removeLast());
                    stack.add(
                            binary.operator() == TsQuery.Operator.OR
                                    ? TokenQuery.or(both)
                                    : TokenQuery.and(both));
                }
            }
        }
        return stack.getLast();
    }
}
