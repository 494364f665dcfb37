package dev.mainstay.sql.kind;

/// `pg_proc.provolatile`: when a function may return another result for the same arguments.
public enum Volatility implements LetterCode {
    IMMUTABLE('i'),
    STABLE('s'),
    VOLATILE('v');

    private final char letter;

    Volatility(char letter) {
        this.letter = letter;
    }

    public static Volatility of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }
}
