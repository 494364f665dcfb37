package dev.mainstay.sql.kind;

/// `pg_cast.castmethod`: a cast calls a function, goes through the text form, or keeps the value.
public enum CastMethod implements LetterCode {
    FUNCTION('f'),
    INOUT('i'),
    BINARY('b');

    private final char letter;

    CastMethod(char letter) {
        this.letter = letter;
    }

    public static CastMethod of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }
}
