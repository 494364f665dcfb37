package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Op;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The dependency graph of a history's transactions, as in Adya's and Elle's work.
///
/// The nodes are the committed transactions, plus one for each key with appends that no read saw.
/// Every transaction that saw the key's last version has a [#WW] or [#RW] edge to that node, and
/// [#PASS] edges lead from it to the unseen appends. This keeps the number of edges linear in the
/// history.
final class DependencyGraph {

    /// The target wrote the version of a key that follows the source's.
    static final int WW = 1;

    /// The target read what the source had appended.
    static final int WR = 2;

    /// The source read a version, and the target appended the next.
    static final int RW = 4;

    /// Continues an edge from the node for a key's unseen appends to one of the appenders.
    static final int PASS = 8;

    /// The same client ran the source and then the target.
    static final int PROCESS = 16;

    /// The source was acknowledged before the target began.
    static final int REALTIME = 32;

    /// Limits how many transactions that both read a key's last version and appended to it unseen
    /// get direct edges to all other unseen appenders. Two suffice to form a cycle.
    private static final int JOINED_MAX = 64;

    private final Transactions txns;
    private int nodes;
    private int count;
    private int[] from = new int[1024];
    private int[] to = new int[1024];
    private int[] kind = new int[1024];
    private final List<@Nullable Object> key = new ArrayList<>();
    // The readers of each key's last version, computed on first use.
    private final Map<Object, Set<Integer>> lastReaders = new HashMap<>();
    // Edges by the node that they come from.
    private final int[] first;
    private final int[] outgoing;

    DependencyGraph(Transactions txns) {
        this.txns = txns;
        nodes = txns.all().size();
        for (var chain : txns.chains().values()) {
            addVersions(chain);
        }
        addReads();
        for (var chain : txns.chains().values()) {
            addUnobserved(chain);
        }
        addProcesses();
        addRealtime();
        first = new int[nodes + 1];
        outgoing = new int[count];
        sort();
    }

    int nodes() {
        return nodes;
    }

    int edges() {
        return count;
    }

    boolean isTxn(int node) {
        return node < txns.all().size();
    }

    /// The edges from a node are `outgoing(first(node))` and so on, before `first(node + 1)`.
    int first(int node) {
        return first[node];
    }

    int outgoing(int place) {
        return outgoing[place];
    }

    int from(int edge) {
        return from[edge];
    }

    int to(int edge) {
        return to[edge];
    }

    int kind(int edge) {
        return kind[edge];
    }

    @Nullable Object key(int edge) {
        return key.get(edge);
    }

    private void add(int a, int b, int what, @Nullable Object about) {
        if (a == b) {
            return;
        }
        if (count == from.length) {
            from = Arrays.copyOf(from, 2 * count);
            to = Arrays.copyOf(to, 2 * count);
            kind = Arrays.copyOf(kind, 2 * count);
        }
        from[count] = a;
        to[count] = b;
        kind[count++] = what;
        key.add(about);
    }

    private void sort() {
        for (int e = 0; e < count; e++) {
            first[from[e] + 1]++;
        }
        for (int node = 0; node < nodes; node++) {
            first[node + 1] += first[node];
        }
        var next = first.clone();
        for (int e = 0; e < count; e++) {
            outgoing[next[from[e]]++] = e;
        }
    }

    private void addVersions(VersionOrder chain) {
        int length = chain.order().size();
        int last = chain.nextAt(0);
        while (last < length) {
            int next = chain.nextAt(last + 1);
            if (next < length) {
                add(chain.writerAt(last), chain.writerAt(next), WW, chain.key);
            }
            last = next;
        }
    }

    private void addReads() {
        for (var txn : txns.all()) {
            for (var read : txn.reads()) {
                var chain = txns.chain(read.key());
                var writer = chain.writer(read.last());
                if (writer != null && writer.isBy(txn)) {
                    // The transaction read its own append, so the version order gives all
                    // dependencies.
                    continue;
                }
                if (writer != null && txns.committed().get(writer.txn.id())) {
                    add(writer.txn.id(), txn.id(), WR, chain.key);
                }
                int next = nextVersion(chain, read);
                if (next != VersionOrder.NOBODY) {
                    add(txn.id(), chain.writerAt(next), RW, chain.key);
                }
            }
        }
    }

    /// Returns the position of the version after the one read. Returns [VersionOrder#NOBODY] if the
    /// read saw the last version or is incompatible with the other reads.
    private static int nextVersion(VersionOrder chain, Txn.Read read) {
        if (!chain.isCompatible(read)) {
            return VersionOrder.NOBODY;
        }
        int next = chain.nextAt(read.elements().size());
        return next < chain.order().size() ? next : VersionOrder.NOBODY;
    }

    private void addUnobserved(VersionOrder chain) {
        if (chain.unobserved().isEmpty()) {
            return;
        }
        int virtual = nodes++;
        for (int txn : chain.unobserved()) {
            add(virtual, txn, PASS, chain.key);
        }
        Set<Integer> late = new HashSet<>(chain.unobserved());
        lastWriter(chain, late, virtual);
        Set<Integer> readers = lastReaders(chain);
        int joined = 0;
        for (int reader : readers) {
            if (!late.contains(reader)) {
                add(reader, virtual, RW, chain.key);
            } else if (joined++ < JOINED_MAX) {
                chain.unobserved().forEach(other -> add(reader, other, RW, chain.key));
            }
        }
    }

    private void lastWriter(VersionOrder chain, Set<Integer> late, int virtual) {
        int place = chain.order().size() - 1;
        while (place >= 0 && chain.writerAt(place) == VersionOrder.NOBODY) {
            place--;
        }
        if (place < 0) {
            return;
        }
        int writer = chain.writerAt(place);
        if (late.contains(writer)) {
            chain.unobserved().forEach(other -> add(writer, other, WW, chain.key));
        } else {
            add(writer, virtual, WW, chain.key);
        }
    }

    /// Returns the transactions that read the key's last committed version, other than through
    /// their own append.
    private Set<Integer> lastReaders(VersionOrder chain) {
        if (lastReaders.isEmpty()) {
            for (var txn : txns.all()) {
                for (var read : txn.reads()) {
                    var its = txns.chain(read.key());
                    var writer = its.writer(read.last());
                    boolean isOwn = writer != null && writer.isBy(txn);
                    if (!isOwn
                            && its.isCompatible(read)
                            && nextVersion(its, read) == VersionOrder.NOBODY) {
                        lastReaders
                                .computeIfAbsent(its.key, _ -> new LinkedHashSet<>())
                                .add(txn.id());
                    }
                }
            }
        }
        return lastReaders.getOrDefault(chain.key, Set.of());
    }

    private List<Txn> committed() {
        return txns.all().stream().filter(txn -> txns.committed().get(txn.id())).toList();
    }

    private void addProcesses() {
        Map<Long, Txn> last = new HashMap<>();
        for (var txn : committed()) {
            var before = last.put(txn.op().invoke().process(), txn);
            if (before != null && before.isOk()) {
                add(before.id(), txn.id(), PROCESS, null);
            }
        }
    }

    private record Moment(long place, Txn txn, boolean isEnd) {}

    /// Adds an edge to each transaction from those acknowledged before it began, omitting
    /// transitive edges. A possibly stale read gets only outgoing edges: what it saw existed when
    /// it ended.
    private void addRealtime() {
        List<Moment> moments = new ArrayList<>();
        for (var txn : committed()) {
            moments.add(new Moment(txn.op().begin(), txn, false));
            if (txn.op().end() != Op.NEVER) {
                moments.add(new Moment(txn.op().end(), txn, true));
            }
        }
        moments.sort(Comparator.comparingLong(Moment::place));
        Set<Integer> frontier = new LinkedHashSet<>();
        Map<Integer, List<Integer>> before = new HashMap<>();
        for (var moment : moments) {
            int txn = moment.txn().id();
            if (moment.isEnd()) {
                before.getOrDefault(txn, List.of()).forEach(frontier::remove);
                frontier.add(txn);
            } else if (!moment.txn().mayBeOld()) {
                before.put(txn, List.copyOf(frontier));
                frontier.forEach(other -> add(other, txn, REALTIME, null));
            }
        }
    }
}
