package dev.mainstay.sql.txn;

/// Runs [EarlyLockReleaseTest] on a follower, where statements make dry runs and prefetch locks.
class RoutedEarlyLockReleaseTest extends EarlyLockReleaseTest {
    @Override
    boolean isRouted() {
        return true;
    }
}
