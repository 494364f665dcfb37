package dev.mainstay.sql.kind;

/// `pg_proc.proargmodes`: the mode of a parameter. TABLE is a column of RETURNS TABLE.
public enum ParameterMode implements LetterCode {
    IN('i'),
    OUT('o'),
    INOUT('b'),
    VARIADIC('v'),
    TABLE('t');

    private final char letter;

    ParameterMode(char letter) {
        this.letter = letter;
    }

    public static ParameterMode of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }

    public boolean isInput() {
        return this == IN || this == INOUT || this == VARIADIC;
    }

    public boolean isOutput() {
        return this == OUT || this == INOUT || this == TABLE;
    }
}
