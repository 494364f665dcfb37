package dev.mainstay.jepsen.checker;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The versions of one key in their order, as its longest read shows them.
///
/// Filled in four rounds: all appends, all reads, all reads again, and [#settle].
final class VersionOrder {

    static final int NOBODY = -1;

    /// The transaction that appended an element.
    static final class Writer {
        final Txn txn;
        // True if this is the transaction's last append to the key.
        boolean isFinal = true;

        Writer(Txn txn) {
            this.txn = txn;
        }

        boolean isBy(Txn other) {
            return txn.id() == other.id();
        }
    }

    /// A read and its transaction.
    record Sight(Txn reader, Txn.Read read) {}

    final Object key;
    private final Map<Object, Writer> writers = new LinkedHashMap<>();
    private @Nullable Writer lastWriter;
    private @Nullable Sight longest;
    private final List<Sight> incompatible = new ArrayList<>();
    // The incompatible reads by identity, because comparing their elements would be slow.
    private final Set<Txn.Read> misfits = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Object> observed = new HashSet<>();
    // For each position in the longest read, the committed transaction that appended the element,
    // or NOBODY.
    private int[] writerAt = {};
    // For each position, the first position at or after it with a committed writer, or the length
    // if there is none.
    private int[] nextAt = {};
    private List<Integer> unobserved = List.of();

    VersionOrder(Object key) {
        this.key = key;
    }

    /// Adds an append. Returns false if the element was already appended, which makes reads of it
    /// ambiguous.
    boolean append(Txn txn, Object element) {
        var writer = new Writer(txn);
        if (lastWriter != null && lastWriter.isBy(txn)) {
            lastWriter.isFinal = false;
        }
        lastWriter = writer;
        return writers.putIfAbsent(element, writer) == null;
    }

    void see(Txn reader, Txn.Read read) {
        if (longest == null || read.elements().size() > longest.read().elements().size()) {
            longest = new Sight(reader, read);
        }
    }

    void compare(Txn reader, Txn.Read read) {
        if (!isPrefix(read.elements())) {
            incompatible.add(new Sight(reader, read));
            misfits.add(read);
        }
    }

    private boolean isPrefix(List<?> elements) {
        var all = order();
        return elements.equals(all.subList(0, elements.size()));
    }

    /// Returns every element of this key that any read saw. Call it after all comparisons.
    Set<Object> observed() {
        if (observed.isEmpty()) {
            observed.addAll(order());
            incompatible.forEach(sight -> observed.addAll(sight.read().elements()));
        }
        return observed;
    }

    void settle(BitSet committed) {
        var order = order();
        int length = order.size();
        writerAt = new int[length];
        nextAt = new int[length + 1];
        Arrays.fill(writerAt, NOBODY);
        Set<Object> seen = new HashSet<>();
        for (int i = 0; i < length; i++) {
            var writer = writers.get(order.get(i));
            if (writer != null && committed.get(writer.txn.id()) && seen.add(order.get(i))) {
                writerAt[i] = writer.txn.id();
            }
        }
        nextAt[length] = length;
        for (int i = length - 1; i >= 0; i--) {
            nextAt[i] = writerAt[i] == NOBODY ? nextAt[i + 1] : i;
        }
        Set<Integer> late = new LinkedHashSet<>();
        writers.forEach((element, writer) -> {
            if (committed.get(writer.txn.id()) && !observed().contains(element)) {
                late.add(writer.txn.id());
            }
        });
        unobserved = List.copyOf(late);
    }

    /// Returns the elements in append order, as far as any read saw them.
    List<?> order() {
        return longest == null ? List.of() : longest.read().elements();
    }

    @Nullable Sight longest() {
        return longest;
    }

    /// Returns the reads that are not a prefix of the longest read.
    List<Sight> incompatible() {
        return incompatible;
    }

    @Nullable Writer writer(@Nullable Object element) {
        return element == null ? null : writers.get(element);
    }

    /// Returns the committed transactions with an append that no read saw. They all follow the
    /// longest read.
    List<Integer> unobserved() {
        return unobserved;
    }

    /// Returns the position of the first committed append at or after `place`, or the length if
    /// there is none.
    int nextAt(int place) {
        return nextAt[place];
    }

    int writerAt(int place) {
        return writerAt[place];
    }

    /// Returns true if the read is a prefix of the order.
    boolean isCompatible(Txn.Read read) {
        return !misfits.contains(read);
    }
}
