package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.ReadView.Visitor;
import dev.mainstay.statemachine.mvcc.Version;
import org.jspecify.annotations.Nullable;

/// The state that a [KvProgram] reads and writes. A visitor must not write.
interface KvSpace {

    /// Returns the newest revision before the transaction.
    long revision();

    long kvFloor();

    /// Returns whether a revision is of a lost history.
    default boolean isLost(long revision) {
        return false;
    }

    @Nullable Version get(Key key);

    /// Scans the keys in order, including the transaction's own writes.
    void scan(KeyRange range, Visitor visitor);

    /// Scans the keys in order as of `revision`, which is at most [#revision].
    void scanAt(KeyRange range, long revision, Visitor visitor);

    boolean hasLease(long id);

    void put(Key key, byte[] value, long lease);

    void delete(Key key);
}
