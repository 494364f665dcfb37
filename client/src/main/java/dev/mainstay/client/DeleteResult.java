package dev.mainstay.client;

import java.util.List;

/// The result of a delete.
///
/// @param revision the revision of the delete, or the newest revision if nothing was deleted
/// @param deleted the number of deleted keys; -1 if `detailsLost`
/// @param previous the deleted entries, if they were requested
/// @param detailsLost true if an earlier attempt did the delete and the history no longer holds the
///   deleted entries
/// @param id the transaction's id
/// @param node the address of the node that responded
public record DeleteResult(
        long revision,
        long deleted,
        List<KeyValue> previous,
        boolean detailsLost,
        TransactionId id,
        String node) {

    public DeleteResult {
        previous = List.copyOf(previous);
    }
}
