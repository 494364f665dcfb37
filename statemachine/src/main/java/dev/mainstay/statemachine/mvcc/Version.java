package dev.mainstay.statemachine.mvcc;

/// One version of a key, like etcd's `KeyValue` without the key.
///
/// @param modRevision the revision that wrote this version
/// @param createRevision the revision that last created the key
/// @param version 1 at creation, one more with each write since
/// @param lease the lease that the key is attached to, or 0
/// @param value must not be changed
public record Version(
        long modRevision, long createRevision, long version, long lease, byte[] value) {

    private static final byte[] NO_VALUE = {};

    /// Returns a version of a SQL key, which stores no create revision, version count or lease.
    public static Version ofSql(long revision, byte[] value) {
        return new Version(revision, revision, 1, 0, value);
    }

    public Version withoutValue() {
        return new Version(modRevision, createRevision, version, lease, NO_VALUE);
    }
}
