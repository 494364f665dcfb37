package dev.mainstay.sql.kind;

/// `pg_operator.oprkind`.
public enum OperatorKind implements LetterCode {
    INFIX('b'),
    PREFIX('l');

    private final char letter;

    OperatorKind(char letter) {
        this.letter = letter;
    }

    public static OperatorKind of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }
}
