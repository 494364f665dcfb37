package dev.mainstay.sql.kind;

/// `pg_proc.proparallel`. It is stored and shown, and no result depends on it.
public enum ParallelSafety implements LetterCode {
    UNSAFE('u'),
    RESTRICTED('r'),
    SAFE('s');

    private final char letter;

    ParallelSafety(char letter) {
        this.letter = letter;
    }

    public static ParallelSafety of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }
}
