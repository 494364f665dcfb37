package dev.mainstay.sql.index;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.memory.DeepSize;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.lucene.search.KnnCollector;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.hnsw.HnswGraphBuilder;
import org.apache.lucene.util.hnsw.HnswGraphSearcher;
import org.apache.lucene.util.hnsw.RandomVectorScorer;
import org.apache.lucene.util.hnsw.RandomVectorScorerSupplier;
import org.apache.lucene.util.hnsw.UpdateableRandomVectorScorer;
import org.jspecify.annotations.Nullable;

/// The keys of a vector index's entries in memory, and Lucene's HNSW graph over them.
///
/// Adding an entry is cheap, and linking it into the graph is not. So entries are linked later, in
/// the order in which they came, and a search compares the query with each entry that is not linked
/// yet. A deleted entry stays: older snapshots need it, and searches pass through it.
///
/// One thread at a time may call [#add] and [#delete], and one thread [#linkNext]. Any number of
/// searches run beside them.
public final class VectorGraph implements DeepSize.Shared {

    /// Fewer entries are not linked, because comparing all of them is as fast.
    private static final int LINKED_MIN = Thresholds.of(2_000, 300);

    /// The graph yields one candidate in the time that comparing so many entries takes.
    private static final int ENTRIES_PER_CANDIDATE = Thresholds.of(25, 3);

    private static final int WIDENING = 3;

    /// The heap that an entry takes beside its key and its neighbours.
    private static final int ENTRY_BYTES = 320;

    private static final long NEVER = Long.MAX_VALUE;

    private final VectorTokenizer tokenizer;
    private final int neighbours;
    private final Map<Key, Integer> numbers = new HashMap<>();

    /// The keys by their numbers, and the revisions that deleted them. Volatile, as are the three
    /// counts: written by [#add] and [#delete].
    private volatile byte[][] keys = new byte[16][];

    private volatile long[] deletions = new long[16];
    private volatile int size;
    private volatile int deleted;
    private volatile long bytes;

    /// Lucene's graph cannot be searched while it changes. The lock is fair, so that a search waits
    /// for at most one link. It guards the next three fields.
    private final ReadWriteLock lock = new ReentrantReadWriteLock(true);

    private final HnswGraphBuilder builder;

    /// The entries below `linked` that the graph lacks, because they have no distances.
    private final BitSet leftOut = new BitSet();

    private int linked;

    /// @param neighbours the option `m`
    /// @param buildBreadth the option `ef_construction`
    public VectorGraph(VectorTokenizer tokenizer, int neighbours, int buildBreadth) {
        this.tokenizer = tokenizer;
        this.neighbours = neighbours;
        try {
            builder = HnswGraphBuilder.create(new EntryScorer(), neighbours, buildBreadth, 1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the heap that an entry takes at most, once it is linked.
    public static long entryBytes(byte[] key, int neighbours) {
        return ENTRY_BYTES + key.length + 4L * neighbours * Integer.BYTES;
    }

    public long bytes() {
        return bytes;
    }

    /// Returns the number of entries that are not deleted.
    public int count() {
        return size - deleted;
    }

    /// Returns whether a third of the entries are deleted, so that a new graph would be better.
    public boolean isWorn() {
        return deleted >= Math.max(LINKED_MIN / 2, size / 3);
    }

    /// Adds an entry, or takes its deletion back.
    @SuppressWarnings("NonAtomicVolatileUpdate") // There is one writer at a time.
    public void add(byte[] key) {
        var known = numbers.putIfAbsent(Key.wrap(key), size);
        if (known != null) {
            deleted -= deletions[known] == NEVER ? 0 : 1;
            deletions[known] = NEVER;
            return;
        }
        if (size == keys.length) {
            keys = Arrays.copyOf(keys, size + size / 2);
            deletions = Arrays.copyOf(deletions, keys.length);
        }
        keys[size] = key;
        deletions[size] = NEVER;
        bytes += entryBytes(key, neighbours);
        size++;
    }

    /// Hides an entry from the searches at this revision and at later ones.
    @SuppressWarnings("NonAtomicVolatileUpdate") // There is one writer at a time.
    public void delete(Key key, long revision) {
        var known = numbers.get(key);
        if (known != null && deletions[known] == NEVER) {
            deletions[known] = revision;
            deleted++;
        }
    }

    /// Returns how many entries wait for [#linkNext]. Only the thread that links may ask.
    public int unlinked() {
        return size < LINKED_MIN ? 0 : size - linked;
    }

    /// Links the oldest of the [#unlinked] entries. The graph is useless if this fails.
    public void linkNext() {
        lock.writeLock().lock();
        try {
            if (tokenizer.hasDistances(keys[linked])) {
                builder.addGraphNode(linked);
            } else {
                leftOut.set(linked);
            }
            linked++;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            lock.writeLock().unlock();
        }
    }

    /// Begins a search. All changes up to `revision` must have been added.
    ///
    /// @param breadth how many candidates to take from the graph at first
    public Search search(DistanceEstimator estimator, long revision, long breadth) {
        return new Search(estimator, revision, breadth);
    }

    /// Yields entries that may be nearest, each once. Some may be newer than the revision. Belongs
    /// to one thread.
    ///
    /// The search asks the graph for ever more candidates, until the farthest one is too far to
    /// matter. If that takes too many, or the graph has too few, it compares all entries instead.
    public final class Search {
        private final DistanceEstimator estimator;
        private final long revision;
        private final int end = size;
        private final BitSet returned = new BitSet();
        private long breadth;
        private long compared;

        /// The graph's last answer, nearest first.
        private int[] candidates = {};

        private int position;

        /// The entries that the last answer did not consider: those in the set, and all from the
        /// number on.
        private BitSet missed = new BitSet();

        private int missedFrom;

        /// The next entry to compare once the graph has been left; -1 before.
        private int scanned = -1;

        private Search(DistanceEstimator estimator, long revision, long breadth) {
            this.estimator = estimator;
            this.revision = revision;
            this.breadth = breadth;
        }

        /// Returns how many distances the search has estimated.
        public long compared() {
            return compared;
        }

        /// Returns the key of an entry whose lower bound is at most `cutoff`, or null at the end.
        /// The estimator then has the entry's bounds.
        public byte @Nullable [] next(double cutoff) {
            while (scanned < 0) {
                while (position < candidates.length) {
                    int entry = candidates[position++];
                    if (take(entry, cutoff)) {
                        return keys[entry];
                    }
                }
                if (position > 0 && isBeyond(candidates[position - 1], cutoff)) {
                    scanned = 0;
                } else if (!askGraph()) {
                    missedFrom = 0;
                    scanned = 0;
                }
            }
            for (int entry = nextMissed(); entry < end; entry = nextMissed()) {
                Interrupts.check();
                if (isVisible(entry) && take(entry, cutoff)) {
                    return keys[entry];
                }
            }
            return null;
        }

        private int nextMissed() {
            if (scanned < missedFrom) {
                int next = missed.nextSetBit(scanned);
                scanned = next < 0 ? missedFrom : next;
            }
            return scanned++;
        }

        private boolean isVisible(int entry) {
            return entry < end && deletions[entry] > revision;
        }

        private boolean take(int entry, double cutoff) {
            if (returned.get(entry) || isBeyond(entry, cutoff)) {
                return false;
            }
            returned.set(entry);
            return true;
        }

        private boolean isBeyond(int entry, double cutoff) {
            estimate(entry);
            return estimator.lower() > cutoff;
        }

        private void estimate(int entry) {
            compared++;
            estimator.estimate(keys[entry]);
        }

        /// Takes more candidates than the last time. Returns false if the graph is of no use.
        private boolean askGraph() {
            KnnCollector found;
            lock.readLock().lock();
            try {
                if (breadth * ENTRIES_PER_CANDIDATE > linked - leftOut.cardinality()) {
                    return false;
                }
                var scorer = new QueryScorer();
                found =
                        HnswGraphSearcher.search(
                                scorer,
                                (int) breadth,
                                builder.getGraph(),
                                scorer,
                                Integer.MAX_VALUE);
                missed = (BitSet) leftOut.clone();
                missedFrom = linked;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } finally {
                lock.readLock().unlock();
            }
            candidates =
                    Arrays.stream(found.topDocs().scoreDocs).mapToInt(hit -> hit.doc).toArray();
            position = 0;
            boolean isFull = candidates.length == breadth;
            breadth *= WIDENING;
            return isFull;
        }

        /// Tells Lucene how near an entry is to the query, and whether it may be a candidate.
        private final class QueryScorer implements RandomVectorScorer, Bits {
            @Override
            public float score(int entry) {
                estimate(entry);
                return (float) -estimator.middle();
            }

            @Override
            public int maxOrd() {
                return linked;
            }

            @Override
            public boolean get(int entry) {
                return isVisible(entry);
            }

            @Override
            public int length() {
                return linked;
            }
        }
    }

    /// Tells Lucene's builder how near two entries are.
    private final class EntryScorer
            implements RandomVectorScorerSupplier, UpdateableRandomVectorScorer {
        private byte[] key = {};

        @Override
        public UpdateableRandomVectorScorer scorer() {
            return new EntryScorer();
        }

        @Override
        public RandomVectorScorerSupplier copy() {
            return this;
        }

        @Override
        public void setScoringOrdinal(int entry) {
            key = keys[entry];
        }

        @Override
        public float score(int entry) {
            return (float) -tokenizer.distance(key, keys[entry]);
        }

        @Override
        public int maxOrd() {
            return size;
        }
    }
}
