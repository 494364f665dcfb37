package dev.mainstay.sql.index;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.memory.DeepSize;
import dev.mainstay.sql.type.FloatVector;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// The entries of a vector index in memory, and an HNSW graph over their distinct vectors.
///
/// Adding an entry is cheap, and linking a new vector into the graph is not. So vectors are linked
/// later, in the order in which they came, and a search compares the query with each vector that is
/// not linked yet. A deleted entry stays, because older snapshots need it. A vector without entries
/// stays too: searches pass through it, and it needs no linking if it is imported again.
///
/// One thread at a time may call [#add] and [#delete], and one thread [#linkNext] and [#write]. Any
/// number of [VectorSearch]es run beside them.
@SuppressWarnings("NonAtomicVolatileUpdate") // Each field has one writer at a time.
public final class VectorGraph implements DeepSize.Shared {

    /// Fewer vectors are not linked, because comparing all of them is as fast.
    private static final int LINKED_MIN = Thresholds.of(2_000, 300);

    /// The heap that an entry takes beside its row's key, and a node beside its token and links.
    private static final int ENTRY_BYTES = 120;

    private static final int NODE_BYTES = 200;
    private static final int CENTRE_SAMPLE = 128;

    /// Reads the exact vectors, of which the entries have only rounded ones.
    @FunctionalInterface
    public interface RowReader {

        /// Returns the vectors in all columns of a row; none if the row is gone.
        ///
        /// @param row the row's key without its storage number
        List<FloatVector> vectors(byte[] row);
    }

    /// The tokenizer of the stored entries.
    final VectorTokenizer plain;

    final Map<Long, VectorNode> byId = new ConcurrentHashMap<>();

    /// The nodes below `linked` that no walk reaches: their vectors have no distances, or could not
    /// be read for centring.
    final Queue<VectorNode> leftOut = new ConcurrentLinkedQueue<>();

    private final int neighbours;
    private final int buildBreadth;
    private final Map<VectorNode.Entry, VectorNode.Entry> entries = new HashMap<>();

    /// The nodes by their numbers. Volatile, as are the five counts: written by [#add] and
    /// [#delete].
    volatile VectorNode[] nodes = new VectorNode[16];

    volatile int size;
    private volatile int liveNodes;
    private volatile int liveEntries;
    private volatile int allEntries;
    private volatile long bytes;

    /// The tokenizer of the linked nodes. Volatile, as are the next three: written by [#linkNext].
    volatile VectorTokenizer linking;

    volatile @Nullable VectorNode top;
    private volatile int linked;
    private volatile int unreadable;

    /// @param neighbours the option `m`
    /// @param buildBreadth the option `ef_construction`
    public VectorGraph(VectorTokenizer tokenizer, int neighbours, int buildBreadth) {
        plain = tokenizer;
        linking = tokenizer;
        this.neighbours = neighbours;
        this.buildBreadth = buildBreadth;
    }

    /// Returns the heap that an entry takes at most, once it is linked.
    public static long entryBytes(byte[] key, int neighbours) {
        return ENTRY_BYTES + nodeBytes(key, neighbours);
    }

    private static long nodeBytes(byte[] key, int neighbours) {
        return NODE_BYTES + key.length + 3L * neighbours * Integer.BYTES;
    }

    public long bytes() {
        return bytes;
    }

    /// Returns the number of entries that are not deleted.
    public int count() {
        return liveEntries;
    }

    /// Returns whether a third of the entries or vectors are useless, so that a new graph would be
    /// better.
    public boolean isWorn() {
        return allEntries - liveEntries >= Math.max(LINKED_MIN / 2, allEntries / 3)
                || Math.max(size - liveNodes, unreadable) >= Math.max(LINKED_MIN / 2, size / 3);
    }

    /// Adds an entry that exists at a revision, or takes its deletion back.
    public void add(byte[] key, long revision) {
        long id = plain.vectorId(key);
        var node = byId.get(id);
        if (node == null) {
            node = new VectorNode(size, id, Arrays.copyOf(key, plain.tokenEnd(key)));
            append(node);
        }
        var entry = entry(node, key, revision);
        var known = entries.putIfAbsent(entry, entry);
        if (known == null) {
            node.append(entry);
            allEntries++;
            bytes += ENTRY_BYTES + entry.row.length;
        } else if (known.deleted == VectorNode.NEVER) {
            return;
        } else {
            known.added = Math.max(known.added, revision);
            known.deleted = VectorNode.NEVER;
        }
        liveEntries++;
        liveNodes += node.liveEntries++ == 0 ? 1 : 0;
    }

    private VectorNode.Entry entry(VectorNode node, byte[] key, long revision) {
        return new VectorNode.Entry(
                node, Arrays.copyOfRange(key, plain.tokenEnd(key), key.length), revision);
    }

    private void append(VectorNode node) {
        if (size == nodes.length) {
            nodes = Arrays.copyOf(nodes, size + size / 2);
        }
        nodes[size] = node;
        byId.put(node.id, node);
        bytes += nodeBytes(node.key, neighbours);
        size++;
    }

    /// Hides an entry from the searches at this revision and at later ones.
    public void delete(byte[] key, long revision) {
        var node = byId.get(plain.vectorId(key));
        var known = node == null ? null : entries.get(entry(node, key, revision));
        if (known != null && known.deleted == VectorNode.NEVER) {
            known.deleted = revision;
            liveEntries--;
            liveNodes -= --known.node.liveEntries == 0 ? 1 : 0;
        }
    }

    public int linked() {
        return linked;
    }

    /// Returns how many vectors wait for [#linkNext].
    public int unlinked() {
        return size < LINKED_MIN ? 0 : size - linked;
    }

    /// Links the oldest of the [#unlinked] vectors. The graph is useless if this fails.
    public void linkNext(RowReader rows) {
        if (linked == 0 && plain.isRounded()) {
            chooseCentre(rows);
        }
        var node = nodes[linked];
        var vector = linking.hasCentre() ? readVector(node, rows) : null;
        if (vector != null) {
            node.key = linking.key(vector);
        }
        if (isLinkable(node)) {
            new HnswLinker(nodes, linking, neighbours, buildBreadth).link(node, top);
        }
        countLinked(node);
    }

    private boolean isLinkable(VectorNode node) {
        return plain.hasDistances(node.key)
                && VectorTokenizer.isCentred(node.key) == linking.hasCentre();
    }

    private void countLinked(VectorNode node) {
        var highest = top;
        if (!isLinkable(node)) {
            leftOut.add(node);
            unreadable += plain.hasDistances(node.key) ? 1 : 0;
        } else if (highest == null || node.links.length > highest.links.length) {
            top = node;
        }
        linked++;
    }

    /// Chooses no centre unless most vectors can be read, which those of an expression cannot.
    private void chooseCentre(RowReader rows) {
        var sample = new ArrayList<FloatVector>();
        for (int i = 0; i < CENTRE_SAMPLE; i++) {
            var vector = readVector(nodes[i * (size / CENTRE_SAMPLE)], rows);
            if (vector != null) {
                sample.add(vector);
            }
        }
        if (sample.size() > CENTRE_SAMPLE * 4 / 5) {
            linking = new VectorTokenizer(plain, plain.findCentre(sample));
        }
    }

    /// Returns the exact vector of a node that is not linked yet, or null if no row has it.
    private @Nullable FloatVector readVector(VectorNode node, RowReader rows) {
        var entry = VectorNode.live(node.first, VectorNode.NEVER - 1);
        return entry == null || !plain.hasDistances(node.key)
                ? null
                : rows.vectors(entry.row).stream()
                        .filter(vector -> plain.isTokenOf(node.key, vector))
                        .findFirst()
                        .orElse(null);
    }

    /// Writes the linked vectors. The entries are left out, so the result suits any state of the
    /// store.
    public void write(DataOutput out) throws IOException {
        out.writeInt(linking.centre().length);
        for (double element : linking.centre()) {
            out.writeDouble(element);
        }
        out.writeInt(linked);
        for (int i = 0; i < linked; i++) {
            Interrupts.check();
            nodes[i].write(out);
        }
    }

    /// Fills an empty graph with what [#write] has written. Returns false, and leaves the graph
    /// useless, if that takes more than `bytesMax` of the heap.
    public boolean read(DataInput in, long bytesMax) throws IOException {
        var centre = new double[in.readInt()];
        for (int i = 0; i < centre.length; i++) {
            centre[i] = in.readDouble();
        }
        linking = new VectorTokenizer(plain, centre);
        for (int count = in.readInt(); size < count && bytes <= bytesMax; ) {
            Interrupts.check();
            var node = VectorNode.read(size, in);
            append(node);
            countLinked(node);
        }
        return bytes <= bytesMax;
    }
}
