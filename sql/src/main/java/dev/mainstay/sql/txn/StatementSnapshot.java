package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.mvcc.ReadView;

/// What a statement sees: a view of the store, and its own transaction's writes of the commands
/// before `command`.
public record StatementSnapshot(ReadView view, int command) {}
