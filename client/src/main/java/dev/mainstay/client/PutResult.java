package dev.mainstay.client;

import org.jspecify.annotations.Nullable;

/// The result of a put.
///
/// @param revision the revision of the put
/// @param previous the overwritten entry; null if the key was new, if the entry was not requested,
///   or if `detailsLost`
/// @param detailsLost true if an earlier attempt did the put and the history no longer holds
///   `previous`
/// @param id the transaction's id
/// @param node the address of the node that responded
public record PutResult(
        long revision,
        @Nullable KeyValue previous,
        boolean detailsLost,
        TransactionId id,
        String node) {}
