package dev.mainstay.sql.kind;

/// `pg_attribute.attidentity`.
public enum IdentityKind implements LetterCode {
    NONE('\0'),
    ALWAYS('a'),
    BY_DEFAULT('d');

    private final char letter;

    IdentityKind(char letter) {
        this.letter = letter;
    }

    public static IdentityKind of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }
}
