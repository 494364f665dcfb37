package dev.mainstay.sql.kind;

/// `pg_constraint.contype`.
public enum ConstraintKind implements LetterCode {
    PRIMARY_KEY('p'),
    UNIQUE('u'),
    CHECK('c'),
    EXCLUSION('x'),
    FOREIGN_KEY('f');

    private final char letter;

    ConstraintKind(char letter) {
        this.letter = letter;
    }

    public static ConstraintKind of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }
}
