package dev.mainstay.sql.kind;

/// `pg_cast.castcontext`: where a cast applies without being written.
public enum CastContext implements LetterCode {
    IMPLICIT('i'),
    ASSIGNMENT('a'),
    EXPLICIT('e');

    private final char letter;

    CastContext(char letter) {
        this.letter = letter;
    }

    public static CastContext of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }
}
