package dev.mainstay.sql.kind;

/// `pg_class.relpersistence`.
public enum Persistence implements LetterCode {
    PERMANENT('p'),
    UNLOGGED('u'),
    TEMPORARY('t');

    private final char letter;

    Persistence(char letter) {
        this.letter = letter;
    }

    @Override
    public char letter() {
        return letter;
    }
}
