package dev.mainstay.server.kv;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/// The errors of `mainstay.v1.Store` that etcd does not have.
enum StoreError {
    BAD_STALENESS(
            Status.Code.INVALID_ARGUMENT, "mainstay: max_staleness_millis must be greater than 0"),
    BAD_READ_MODE(Status.Code.INVALID_ARGUMENT, "mainstay: no such read mode"),
    BAD_TRANSACTION_ID(
            Status.Code.INVALID_ARGUMENT,
            "mainstay: the upper half of a transaction id must not be 0"),
    ID_OF_ANOTHER(
            Status.Code.INVALID_ARGUMENT,
            "mainstay: the transaction id was used for another transaction"),
    EXPIRED(
            Status.Code.FAILED_PRECONDITION,
            "mainstay: transaction id expired: its since is too old, or in the future"),
    LOST_TOKEN(
            Status.Code.OUT_OF_RANGE,
            "mainstay: the token is of a commit that a restore or a promotion has dropped"),
    VOID(Status.Code.ABORTED, "mainstay: the transaction was made void before it came");

    private final Status.Code code;
    private final String text;

    StoreError(Status.Code code, String text) {
        this.code = code;
        this.text = text;
    }

    StatusRuntimeException asRuntimeException() {
        return code.toStatus().withDescription(text).asRuntimeException();
    }

    /// Returns etcd's error, which clients know, extended by the size and the limit.
    static StatusRuntimeException tooLarge(int bytes, int bytesMax) {
        var status = EtcdError.REQUEST_TOO_LARGE.status();
        return status.withDescription(
                        "%s: %,d bytes; kv.request_bytes permits %,d"
                                .formatted(status.getDescription(), bytes, bytesMax))
                .asRuntimeException();
    }
}
