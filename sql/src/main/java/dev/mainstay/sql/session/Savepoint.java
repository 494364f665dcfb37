package dev.mainstay.sql.session;

/// A savepoint of a [TransactionBlock]: what ROLLBACK TO goes back to.
///
/// @param mark of the store's transaction
/// @param advisory the mark of the advisory locks
/// @param portals how many portals had been made
/// @param modes that come back with it
/// @param undo takes back the LISTEN, UNLISTEN and NOTIFY that came after it
record Savepoint(
        String name,
        int mark,
        int advisory,
        long portals,
        TransactionBlock.Modes modes,
        Runnable undo) {}
