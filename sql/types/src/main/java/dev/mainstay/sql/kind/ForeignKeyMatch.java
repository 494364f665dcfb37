package dev.mainstay.sql.kind;

/// The MATCH clause of a foreign key, as in `pg_constraint.confmatchtype`.
public enum ForeignKeyMatch implements LetterCode {
    SIMPLE('s'),
    FULL('f'),
    PARTIAL('p');

    private final char letter;

    ForeignKeyMatch(char letter) {
        this.letter = letter;
    }

    public static ForeignKeyMatch of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }
}
