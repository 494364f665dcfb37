package dev.mainstay.sql.service;

/// What the functions that write large objects need of their session.
public interface LargeObjectHost {
    /// Throws unless the transaction may write.
    ///
    /// @param function the function's name in the error, such as `lo_create()`
    void checkWritable(String function);

    /// Allocates an oid for a new large object.
    int newOid();
}
