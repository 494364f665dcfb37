package dev.mainstay.sql.kind;

/// `pg_type.typtype`.
public enum TypeKind implements LetterCode {
    BASE('b'),
    COMPOSITE('c'),
    DOMAIN('d'),
    ENUM('e'),
    PSEUDO('p'),
    RANGE('r'),
    MULTIRANGE('m');

    private final char letter;

    TypeKind(char letter) {
        this.letter = letter;
    }

    public static TypeKind of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }
}
