package dev.mainstay.sql.parse;

/// What a [Token] can be used for. Here and not there, so that the tokens are a plain list.
sealed interface TokenKind permits Token {

    int ordinal();

    /// The keyword in small letters, or the sign.
    default String word() {
        return Keywords.WORDS[ordinal()];
    }

    /// How tightly it binds as an infix operator, by the levels of [ExpressionParser]; 0 if it is
    /// none.
    default int infix() {
        return Keywords.INFIX[ordinal()];
    }

    private boolean is(int uses) {
        return (Keywords.USES[ordinal()] & uses) != 0;
    }

    /// Whether it is a keyword or a name.
    default boolean isWord() {
        return is(Keywords.WORD);
    }

    /// Whether it can name a column, a table and most other things.
    default boolean isColumnName() {
        return is(Keywords.COLUMN);
    }

    /// Whether it can name a type or a function.
    default boolean isTypeName() {
        return is(Keywords.TYPE);
    }

    /// Whether it can name a result column without AS before it.
    default boolean isBareLabel() {
        return is(Keywords.LABEL);
    }

    default boolean isReserved() {
        return isWord() && !is(Keywords.COLUMN | Keywords.TYPE);
    }

    /// Whether it is an operator, and no word.
    default boolean isOperator() {
        return infix() != 0 && !isWord() && this != Token.TYPECAST;
    }
}
