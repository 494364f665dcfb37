package dev.mainstay.sql.type.json;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.type.Nesting;
import dev.mainstay.sql.type.ValueLimit;
import dev.mainstay.sql.type.json.JsonLexer.Token;
import java.util.List;

/// Parses a JSON text, and passes its values to a [Builder].
///
/// @param <T> the type of the built values
public final class JsonParser<T> {

    /// Builds the parsed values. `start` and `end` are a value's range in the text.
    ///
    /// @param <T> the type of the built values
    public interface Builder<T> {

        /// Builds an object. The keys are in the order of the text, and may repeat.
        T object(int start, int end, List<String> keys, List<T> values);

        T array(int start, int end, List<T> elements);

        T string(int start, int end, String value);

        T number(int start, int end);

        T bool(int start, int end, boolean value);

        T nothing(int start, int end);
    }

    /// The minimum memory that a parsed value takes.
    private static final long VALUE_BYTES = 16;

    private final JsonLexer lexer;
    private final boolean isLimited;
    private final Builder<T> builder;
    private int depth;
    private long values;

    private JsonParser(String input, boolean isDecoding, boolean isLimited, Builder<T> builder) {
        lexer = new JsonLexer(input, isDecoding);
        this.isLimited = isLimited;
        this.builder = builder;
    }

    /// Parses a whole text.
    ///
    /// @param isDecoding true to unescape strings
    /// @param isLimited true to enforce [Nesting#JSON]
    public static <T> T parse(
            String input, boolean isDecoding, boolean isLimited, Builder<T> builder) {
        var parser = new JsonParser<>(input, isDecoding, isLimited, builder);
        parser.lexer.next();
        var value = parser.value();
        if (parser.lexer.token() != Token.END) {
            throw parser.lexer.unexpected("end of input");
        }
        return value;
    }

    private T value() {
        ValueLimit.check(VALUE_BYTES * ++values);
        int start = lexer.start();
        var token = lexer.token();
        return switch (token) {
            case OBJECT_START -> object(start);
            case ARRAY_START -> array(start);
            case STRING -> {
                var text = lexer.text();
                yield builder.string(start, pass(), text);
            }
            case NUMBER -> builder.number(start, pass());
            case TRUE, FALSE -> builder.bool(start, pass(), token == Token.TRUE);
            case NULL -> builder.nothing(start, pass());
            default -> throw lexer.unexpected("JSON value");
        };
    }

    /// Advances to the next token, and returns the end of the current one.
    private int pass() {
        lexer.next();
        return lexer.previousEnd();
    }

    private void enter() {
        depth++;
        if (isLimited) {
            Nesting.JSON.check(depth);
        }
        lexer.next();
    }

    private T object(int start) {
        enter();
        var keys = new CheckedList<String>();
        var values = new CheckedList<T>();
        if (lexer.token() != Token.OBJECT_END) {
            if (lexer.token() != Token.STRING) {
                throw lexer.unexpected("string or \"}\"");
            }
            member(keys, values);
            while (lexer.token() == Token.COMMA) {
                lexer.next();
                member(keys, values);
            }
            if (lexer.token() != Token.OBJECT_END) {
                throw lexer.unexpected("\",\" or \"}\"");
            }
        }
        lexer.next();
        depth--;
        return builder.object(start, lexer.previousEnd(), keys, values);
    }

    private void member(List<String> keys, List<T> values) {
        if (lexer.token() != Token.STRING) {
            throw lexer.unexpected("string");
        }
        keys.add(lexer.text());
        if (lexer.next() != Token.COLON) {
            throw lexer.unexpected("\":\"");
        }
        lexer.next();
        values.add(value());
    }

    private T array(int start) {
        enter();
        var elements = new CheckedList<T>();
        if (lexer.token() != Token.ARRAY_END) {
            elements.add(value());
            while (lexer.token() == Token.COMMA) {
                lexer.next();
                elements.add(value());
            }
            if (lexer.token() != Token.ARRAY_END) {
                throw lexer.unexpected("\",\" or \"]\"");
            }
        }
        lexer.next();
        depth--;
        return builder.array(start, lexer.previousEnd(), elements);
    }
}
