package dev.mainstay.sql.kind;

import org.jspecify.annotations.Nullable;

/// A privilege, with its letter in an `aclitem`.
public enum AclPrivilege implements LetterCode {
    INSERT('a'),
    SELECT('r'),
    UPDATE('w'),
    DELETE('d'),
    TRUNCATE('D'),
    REFERENCES('x'),
    TRIGGER('t'),
    EXECUTE('X'),
    USAGE('U'),
    CREATE('C'),
    TEMPORARY('T'),
    CONNECT('c'),
    SET('s'),
    ALTER_SYSTEM('A'),
    MAINTAIN('m'),

    /// The right to read a relation's past. PostgreSQL lacks it, so no `aclitem` shows it.
    HISTORY('H');

    private final char letter;

    AclPrivilege(char letter) {
        this.letter = letter;
    }

    public static AclPrivilege of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }

    /// Returns the privilege with this name in upper case, or null.
    public static @Nullable AclPrivilege named(String name) {
        var full = name.equals("TEMP") ? "TEMPORARY" : name;
        for (var privilege : values()) {
            if (privilege.sqlName().equals(full)) {
                return privilege;
            }
        }
        return null;
    }

    public String sqlName() {
        return name().replace('_', ' ');
    }

    /// Returns true if the letters of an `aclitem` contain this privilege.
    public boolean isIn(String letters) {
        return letters.indexOf(letter) >= 0;
    }
}
