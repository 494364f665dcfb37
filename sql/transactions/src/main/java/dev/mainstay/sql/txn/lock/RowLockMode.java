package dev.mainstay.sql.txn.lock;

/// PostgreSQL's four row lock modes, and three more that make a uniqueness check wait for the open
/// writers of the row that has the key.
public enum RowLockMode {
    /// Waits for REWRITE and REMOVAL, but not for a transaction that has only locked the row.
    EXISTENCE(0),
    KEY_SHARE(1),
    SHARE(2),
    NO_KEY_UPDATE(3),
    UPDATE(4),
    /// UPDATE, held by a transaction that deletes the row or changes one of its keys.
    REMOVAL(5),
    /// NO_KEY_UPDATE, held by a transaction that updates the row.
    REWRITE(6),
    /// Conflicts only with SECOND_SIDE. Both are for the keys of exclusion constraints, which are
    /// no rows.
    FIRST_SIDE(7),
    SECOND_SIDE(8);

    private final int mode;

    RowLockMode(int mode) {
        this.mode = mode;
    }

    public int mode() {
        return mode;
    }
}
