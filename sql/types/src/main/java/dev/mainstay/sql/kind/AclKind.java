package dev.mainstay.sql.kind;

/// A kind of object that has privileges, by the letters of `acldefault`.
public enum AclKind implements LetterCode {
    COLUMN('c'),
    RELATION('r'),
    SEQUENCE('s'),
    DATABASE('d'),
    FUNCTION('f'),
    LANGUAGE('l'),
    LARGE_OBJECT('L'),
    SCHEMA('n'),
    TABLESPACE('t'),
    FOREIGN_WRAPPER('F'),
    FOREIGN_SERVER('S'),
    TYPE('T'),
    PARAMETER('p');

    private final char letter;

    AclKind(char letter) {
        this.letter = letter;
    }

    public static AclKind of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }
}
