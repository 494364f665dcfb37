package dev.mainstay.sql.index;

import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/// What an operator class does: it turns a value into tokens, and a condition into a query for
/// tokens. PostgreSQL's counterparts are GIN's `extractValue` and `extractQuery`.
///
/// No token may be a prefix of another, and a token's first byte is neither 0 nor 255. Tokens are
/// part of the disk format. A tokenizer is immutable.
interface Tokenizer {

    /// Passes each token of a value to `to`, possibly more than once.
    void tokens(Object value, Consumer<byte[]> to);

    /// Returns a query that finds every row for which `column operator operand` is true.
    ///
    /// @param operator the name of an operator of the class's family
    /// @param settings returns the value of a numeric setting
    TokenQuery query(String operator, Object operand, ToDoubleFunction<String> settings);
}
