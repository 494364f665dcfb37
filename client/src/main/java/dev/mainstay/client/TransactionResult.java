package dev.mainstay.client;

import java.util.List;

/// The result of a transaction.
///
/// @param succeeded true if the conditions held and the `then` branch ran
/// @param results the results of the branch's operations, in order; empty if `detailsLost`
/// @param revision the transaction's revision, or the newest revision if it changed nothing; usable
///   as a session token
/// @param detailsLost true if the results exceed one response (48 MB), or if an earlier attempt ran
///   the transaction and the history no longer holds what the results need
/// @param repeated true if this is the stored result of an earlier attempt
/// @param id the transaction's id
/// @param node the address of the node that responded
public record TransactionResult(
        boolean succeeded,
        List<OperationResult> results,
        long revision,
        boolean detailsLost,
        boolean repeated,
        TransactionId id,
        String node) {

    public TransactionResult {
        results = List.copyOf(results);
    }
}
