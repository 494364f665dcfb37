package dev.mainstay.sql.kind;

/// The action of ON UPDATE or ON DELETE, as in `pg_constraint.confupdtype`.
public enum ForeignKeyAction implements LetterCode {
    NO_ACTION('a'),
    RESTRICT('r'),
    CASCADE('c'),
    SET_NULL('n'),
    SET_DEFAULT('d');

    private final char letter;

    ForeignKeyAction(char letter) {
        this.letter = letter;
    }

    public static ForeignKeyAction of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }
}
