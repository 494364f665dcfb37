package dev.mainstay.client;

/// The options of a put. Immutable: start from [#DEFAULT], and each method returns a modified copy.
///
/// @param lease the lease to attach the key to, or 0. The key is deleted when the lease ends
/// @param returnsPrevious whether the result contains the overwritten entry
/// @param keepsValue whether to leave the value unchanged; the key must exist
/// @param keepsLease whether to leave the lease unchanged; the key must exist
public record PutOptions(
        long lease, boolean returnsPrevious, boolean keepsValue, boolean keepsLease) {

    public static final PutOptions DEFAULT = new PutOptions(0, false, false, false);

    public PutOptions withLease(long id) {
        return new PutOptions(id, returnsPrevious, keepsValue, keepsLease);
    }

    public PutOptions returningPrevious() {
        return new PutOptions(lease, true, keepsValue, keepsLease);
    }

    public PutOptions keepingValue() {
        return new PutOptions(lease, returnsPrevious, true, keepsLease);
    }

    public PutOptions keepingLease() {
        return new PutOptions(lease, returnsPrevious, keepsValue, true);
    }
}
