package dev.mainstay.sql.kind;

/// The kind of write that fires a trigger, in the order in which `pg_get_triggerdef` lists them.
public enum TriggerEvent implements LetterCode {
    INSERT('i'),
    DELETE('d'),
    UPDATE('u'),
    TRUNCATE('t');

    private final char letter;

    TriggerEvent(char letter) {
        this.letter = letter;
    }

    public static TriggerEvent of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }
}
