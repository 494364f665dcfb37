package dev.mainstay.sql.kind;

/// `pg_trigger.tgenabled`: under which `session_replication_role` a trigger fires. ORIGIN is the
/// default.
public enum TriggerFiring implements LetterCode {
    ORIGIN('O'),
    REPLICA('R'),
    ALWAYS('A'),
    DISABLED('D');

    private final char letter;

    TriggerFiring(char letter) {
        this.letter = letter;
    }

    public static TriggerFiring of(char letter) {
        return LetterCode.find(values(), letter);
    }

    @Override
    public char letter() {
        return letter;
    }
}
