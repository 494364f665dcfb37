package dev.mainstay.statemachine;

import dev.mainstay.statemachine.mvcc.Hash64;
import dev.mainstay.statemachine.mvcc.IntentRows;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.SnapshotView;
import dev.mainstay.statemachine.mvcc.StateMetadata;
import dev.mainstay.statemachine.mvcc.StateReader;

/// Builds a [Digest], either from the running sums that every batch stores or by scanning the
/// state.
final class Digests {

    private static final KeyRange ALL = new KeyRange(Key.copyOf(), null);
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
    static Digest recompute(SnapshotView view) {
        // [KV keys, all else]
        var sums = new long[2];
        sums[1] = IntentRows.sum(view.storedRows());
        new StateReader(view.storedRows())
                .scan(
                        ALL,
                        false,
                        (key, version) -> {
                            // Ingested rows may be visible a moment before the batch of their
                            // revision.
                            if (version.modRevision() <= view.position().revision()) {
                                sums[Keyspace.isKv(key) ? 0 : 1] += Hash64.of(key, version);
                            }
                            return true;
                        });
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
