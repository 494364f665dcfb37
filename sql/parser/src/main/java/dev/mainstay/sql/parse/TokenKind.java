package dev.mainstay.sql.parse;

/// The methods of [Token], kept apart so that the enum stays a plain list.
sealed interface TokenKind permits Token {

    int ordinal();

    /// Returns the token's spelling; a keyword is in lower case.
    default String word() {
        return Keywords.WORDS[ordinal()];
    }

    /// Returns the precedence as an infix operator, a level of [ExpressionParser], or 0.
    default int infix() {
        return Keywords.INFIX[ordinal()];
    }

    private boolean is(int uses) {
        return (Keywords.USES[ordinal()] & uses) != 0;
    }

    /// Returns true for a keyword or an identifier.
    default boolean isWord() {
        return is(Keywords.WORD);
    }

    /// Returns true if the token can name a column, a table and most other objects.
    default boolean isColumnName() {
        return is(Keywords.COLUMN);
    }

    /// Returns true if the token can name a type or a function.
    default boolean isTypeName() {
        return is(Keywords.TYPE);
    }

    /// Returns true if the token can be a column alias without AS.
    default boolean isBareLabel() {
        return is(Keywords.LABEL);
    }

    default boolean isReserved() {
        return isWord() && !is(Keywords.COLUMN | Keywords.TYPE);
    }

    /// Returns true for an operator symbol.
    default boolean isOperator() {
        return infix() != 0 && !isWord() && this != Token.TYPECAST;
    }
}
