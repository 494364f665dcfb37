package dev.mainstay.sql.kind;

/// `pg_type.typcategory`, which guides implicit casts. NONE is the category of a type that does not
/// exist.
public enum TypeCategory implements LetterCode {
    NONE('\0'),
    ARRAY('A'),
    BOOLEAN('B'),
    COMPOSITE('C'),
    DATE_TIME('D'),
    ENUM('E'),
    GEOMETRIC('G'),
    NETWORK('I'),
    NUMERIC('N'),
    PSEUDO('P'),
    RANGE('R'),
    STRING('S'),
    TIMESPAN('T'),
    USER('U'),
    BIT_STRING('V'),
    UNKNOWN('X'),
    INTERNAL('Z');

    private final char letter;

    TypeCategory(char letter) {
        this.letter = letter;
    }

    public static TypeCategory of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }
}
