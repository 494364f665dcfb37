package dev.mainstay.sql.session;

/// A savepoint of a [TransactionBlock]: the state that ROLLBACK TO restores.
///
/// @param mark the mark in the `Transaction`
/// @param advisory the mark of the advisory locks
/// @param portals the number of portals created before it
/// @param modes the transaction modes at that time
/// @param undo undoes later LISTEN, UNLISTEN and NOTIFY
public record Savepoint(
        String name,
        int mark,
        int advisory,
        long portals,
        TransactionModes.Modes modes,
        Runnable undo) {}
