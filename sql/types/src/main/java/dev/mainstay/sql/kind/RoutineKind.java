package dev.mainstay.sql.kind;

/// `pg_proc.prokind`.
public enum RoutineKind implements LetterCode {
    FUNCTION('f'),
    PROCEDURE('p'),
    AGGREGATE('a'),
    WINDOW('w');

    private final char letter;

    RoutineKind(char letter) {
        this.letter = letter;
    }

    public static RoutineKind of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }
}
