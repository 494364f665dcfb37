package dev.mainstay.sql.txn.lock;

import dev.mainstay.statemachine.mvcc.Key;

/// Names a row by the key that it had at a revision. The row may have another key by now.
public record RowPosition(Key key, long revision) {}
