package dev.mainstay.sql.kind;

/// The command to which a row level security policy applies: `polcmd`.
public enum PolicyCommand implements LetterCode {
    ALL('*'),
    SELECT('r'),
    INSERT('a'),
    UPDATE('w'),
    DELETE('d');

    private final char letter;

    PolicyCommand(char letter) {
        this.letter = letter;
    }

    public static PolicyCommand of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }
}
