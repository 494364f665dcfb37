package dev.mainstay.statemachine;

import dev.mainstay.statemachine.mvcc.Hash64;
import dev.mainstay.statemachine.mvcc.IntentRows;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.SnapshotView;
import dev.mainstay.statemachine.mvcc.StateMetadata;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.statemachine.storage.ColumnFamily;

/// Builds a [Digest], either from the running sums that every batch stores or by scanning the
/// state.
final class Digests {

    private static final int PIECE_ROWS = 256;
    private static final byte[] END = {(byte) 0xFF};
    private static final KeyRange ALL_KV = new KeyRange(Key.copyOf(Keyspace.KV), Keyspace.kvEnd());

    /// The HashKV that etcd returns for an empty store. Some clients take 0 for a missing hash.
    private static final int NO_KEYS = 0x40A4756D;

    private Digests() {}

    static Digest fromSums(StateMetadata metadata) {
        var sums = metadata.sums();
        return digest(metadata, sums.kv(), sums.others());
    }

    /// Recomputes the digest by a scan. The sum over verdicts is copied, because most verdicts are
    /// no longer stored.
    ///
    /// @param isCached whether to scan as queries do, through the caches and the table files
    static Digest recompute(SnapshotView view, boolean isCached) {
        // [KV keys, all else]
        var sums = new long[2];
        sums[1] = IntentRows.sum(view.storedRows());
        byte[] from = {};
        // A scan uses the caches only if it has an end, and only for its first rows. So the scan
        // begins again and again, in growing pieces.
        for (long piece = PIECE_ROWS; from != null; piece += PIECE_ROWS) {
            try (var rows =
                    view.storedRows()
                            .scan(ColumnFamily.CURRENT, from, isCached ? END : null, false)) {
                from = null;
                for (long count = 1; from == null && rows.next(); count++) {
                    var key = Key.wrap(rows.key());
                    var version = VersionRecords.version(key.bytes(), rows.value());
                    // Ingested rows may be visible a moment before the batch of their revision.
                    if (version.modRevision() <= view.position().revision()) {
                        sums[Keyspace.isKv(key) ? 0 : 1] += Hash64.of(key, version);
                    }
                    from = isCached && count == piece ? key.successor().bytes() : null;
                }
            }
        }
        for (var lease : view.leases()) {
            sums[1] += Hash64.ofLease(lease.id(), lease.ttlSeconds());
        }
        for (var setting : view.settings("")) {
            sums[1] += Hash64.ofSetting(setting.name(), setting.value());
        }
        return digest(view.metadata(), sums[0], sums[1]);
    }

    static int hashKv(ReadView view, long revision) {
        return hashKv(kvSum(view, revision));
    }

    private static int hashKv(long kvSum) {
        return kvSum == 0 ? NO_KEYS : (int) (kvSum ^ (kvSum >>> 32));
    }

    private static long kvSum(ReadView view, long revision) {
        if (view instanceof SnapshotView known && revision == view.position().revision()) {
            return known.metadata().sums().kv();
        }
        var sum = new long[1];
        view.scan(
                ALL_KV,
                revision,
                false,
                (key, version) -> {
                    sum[0] += Hash64.of(key, version);
                    return true;
                });
        return sum[0];
    }

    private static Digest digest(StateMetadata metadata, long kvSum, long othersSum) {
        var position = metadata.position();
        return new Digest(
                position.index(),
                position.revision(),
                kvSum + othersSum,
                metadata.sums().verdicts(),
                hashKv(kvSum));
    }
}
