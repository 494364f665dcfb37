package dev.mainstay.sql.txn.lock;

/// The modes of table locks, with PostgreSQL's numbers, which the parser also produces.
public final class TableLockMode {
    public static final int ACCESS_SHARE = 1;
    public static final int ROW_SHARE = 2;
    public static final int ROW_EXCLUSIVE = 3;
    public static final int SHARE_UPDATE_EXCLUSIVE = 4;
    public static final int SHARE = 5;
    public static final int SHARE_ROW_EXCLUSIVE = 6;
    public static final int EXCLUSIVE = 7;
    public static final int ACCESS_EXCLUSIVE = 8;

    /// Waits for the transactions that may write the table now, like PostgreSQL's `WaitForLockers`.
    /// The request delays nobody, ignores later holders, and is never held.
    public static final int AWAIT_WRITERS = 9;

    /// Like [#AWAIT_WRITERS], but also waits for the table's readers.
    public static final int AWAIT_ALL = 10;

    private TableLockMode() {}
}
