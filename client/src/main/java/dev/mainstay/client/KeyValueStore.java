package dev.mainstay.client;

import java.util.concurrent.CompletionStage;

/// Reads and writes keys, with a blocking and an asynchronous form of each call. By default a
/// [Database] reads linearizably, and a [Session] reads its own writes from any node.
///
/// A write is retried, on any node, until its deadline, and is never executed twice.
///
/// A blocking call throws a [MainstayException] if it fails. If its thread is interrupted, it is
/// cancelled and throws `InterruptedException`; a write may then still be executed. The stage of an
/// asynchronous call fails with the same `MainstayException`. Each stage completes on a thread of
/// its own, so its callbacks may block.
public interface KeyValueStore {

    /// Reads a range.
    CompletionStage<RangeResult> getAllAsync(KeyRange range, RangeOptions options);

    /// Puts one key. Fails with [KeyNotFoundException] if the options keep the value or lease of a
    /// missing key, and with [LeaseNotFoundException] if the lease does not exist.
    CompletionStage<PutResult> putAsync(Bytes key, Bytes value, PutOptions options);

    /// Deletes a range. If `returnsPrevious` is true, the result contains the deleted entries.
    CompletionStage<DeleteResult> deleteAsync(KeyRange range, boolean returnsPrevious);

    /// Executes a transaction atomically.
    CompletionStage<TransactionResult> transactionAsync(Transaction transaction);

    default CompletionStage<RangeResult> getAllAsync(KeyRange range) {
        return getAllAsync(range, RangeOptions.DEFAULT);
    }

    default CompletionStage<RangeResult> getAsync(Bytes key) {
        return getAllAsync(KeyRange.key(key), RangeOptions.DEFAULT);
    }

    default CompletionStage<RangeResult> getAsync(String key) {
        return getAsync(Bytes.of(key));
    }

    default CompletionStage<PutResult> putAsync(Bytes key, Bytes value) {
        return putAsync(key, value, PutOptions.DEFAULT);
    }

    default CompletionStage<PutResult> putAsync(String key, String value) {
        return putAsync(Bytes.of(key), Bytes.of(value), PutOptions.DEFAULT);
    }

    default CompletionStage<DeleteResult> deleteAsync(String key) {
        return deleteAsync(KeyRange.key(key), false);
    }

    default RangeResult getAll(KeyRange range, RangeOptions options) throws InterruptedException {
        return CallFuture.await(getAllAsync(range, options));
    }

    default RangeResult getAll(KeyRange range) throws InterruptedException {
        return CallFuture.await(getAllAsync(range));
    }

    /// Reads a range of any size at one revision, in pages of 1,000 entries.
    default KeyScan scan(KeyRange range) throws InterruptedException {
        return scan(range, RangeOptions.DEFAULT, 1_000);
    }

    /// Reads the first page of a range, which fixes the revision of all pages.
    ///
    /// @param options may sort only by key. Their limit counts the entries of all pages
    default KeyScan scan(KeyRange range, RangeOptions options, int pageSize)
            throws InterruptedException {
        return new KeyScan(this, range, options, pageSize);
    }

    default RangeResult get(Bytes key) throws InterruptedException {
        return CallFuture.await(getAsync(key));
    }

    default RangeResult get(String key) throws InterruptedException {
        return CallFuture.await(getAsync(key));
    }

    default RangeResult get(String key, ReadMode mode) throws InterruptedException {
        return getAll(KeyRange.key(key), RangeOptions.DEFAULT.mode(mode));
    }

    default PutResult put(Bytes key, Bytes value, PutOptions options) throws InterruptedException {
        return CallFuture.await(putAsync(key, value, options));
    }

    default PutResult put(Bytes key, Bytes value) throws InterruptedException {
        return CallFuture.await(putAsync(key, value));
    }

    default PutResult put(String key, String value) throws InterruptedException {
        return CallFuture.await(putAsync(key, value));
    }

    default PutResult put(String key, String value, PutOptions options)
            throws InterruptedException {
        return put(Bytes.of(key), Bytes.of(value), options);
    }

    default DeleteResult delete(KeyRange range, boolean returnsPrevious)
            throws InterruptedException {
        return CallFuture.await(deleteAsync(range, returnsPrevious));
    }

    default DeleteResult delete(KeyRange range) throws InterruptedException {
        return delete(range, false);
    }

    default DeleteResult delete(String key) throws InterruptedException {
        return delete(KeyRange.key(key), false);
    }

    default TransactionResult transaction(Transaction transaction) throws InterruptedException {
        return CallFuture.await(transactionAsync(transaction));
    }
}
