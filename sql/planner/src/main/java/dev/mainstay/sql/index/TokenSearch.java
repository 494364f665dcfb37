package dev.mainstay.sql.index;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.index.TokenQuery.AtLeast;
import dev.mainstay.sql.index.TokenQuery.Span;
import dev.mainstay.sql.index.TokenQuery.Spans;
import dev.mainstay.sql.index.TokenQuery.Token;
import dev.mainstay.sql.spill.SpillCursor;
import dev.mainstay.sql.spill.SpillMap;
import dev.mainstay.sql.spill.TempFile;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs a [TokenQuery] over the entries of an index, and returns the rows' keys in ascending order,
/// each once. Belongs to one thread.
///
/// The entries of one token are in that order already. So tokens are merged as streams, and a
/// common token skips ahead to the rows of a rare one. The entries of spans must first be sorted,
/// in a map that spills. An AND leaves out a span that is much longer than its shortest part,
/// because the caller rechecks each row anyway.
public final class TokenSearch {

    /// The most tokens that one node reads side by side.
    private static final int CURSORS_MAX = Thresholds.of(64, 3);

    /// Opening a cursor costs about as much as so many steps.
    private static final int STEPS_PER_SEEK = 8;

    /// A span is worth reading up to this multiple of the rows that would be fetched without it.
    private static final int ENTRIES_PER_FETCH = 3;

    private static final int FIRST_COUNT_LIMIT = Thresholds.of(32, 2);
    private static final byte[] FIRST = {};

    private final Entries entries;
    private final long heapLimit;

    /// The entries of an index. Each key is a token, followed by the key of a row.
    public interface Entries {
        KeyCursor scan(byte[] from, byte[] to);

        /// Returns the offset in the cursor's key at which the token ends.
        int tokenEnd(KeyCursor entry);

        /// Returns whether each scanned range joins a read set, and so must be no wider than
        /// needed.
        boolean isTracked();
    }

    /// Row keys in ascending order, without their table's prefix.
    public interface RowKeys extends AutoCloseable {
        /// Returns the first key that is not below `target`, or null. Targets must not descend.
        byte @Nullable [] seek(byte[] target);

        @Override
        void close();
    }

    /// @param heapLimit the bytes at which a set of row keys spills
    public TokenSearch(Entries entries, long heapLimit) {
        this.entries = entries;
        this.heapLimit = heapLimit;
    }

    /// Returns the smallest target above a key.
    public static byte[] after(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    /// Opens a query other than [TokenQuery#all]. Cursors and files are opened by the first seek.
    public RowKeys open(TokenQuery query) {
        Interrupts.check();
        return switch (query) {
            case Token(var token) -> new Postings(token);
            case Spans _ -> new SortedKeys(List.of(query));
            case AtLeast(int count, var parts) -> {
                if (count == 1 && tokenCount(query) > CURSORS_MAX) {
                    yield new SortedKeys(parts);
                }
                if (count == 1) {
                    yield union(parts);
                }
                var kept = count == parts.size() ? worthReading(parts) : parts;
                // Each part that is left out is taken to hold.
                kept = kept.subList(0, Math.min(kept.size(), CURSORS_MAX));
                int needed = count - (parts.size() - kept.size());
                yield needed > 0
                        ? new Merge(needed, kept.stream().map(this::open).toList())
                        : new SortedKeys(parts.subList(count - 1, parts.size()));
            }
        };
    }

    private RowKeys union(List<TokenQuery> parts) {
        var inputs = new ArrayList<RowKeys>();
        parts.stream()
                .filter(part -> !(part instanceof Spans))
                .forEach(part -> inputs.add(open(part)));
        inputs.add(new SortedKeys(parts.stream().filter(Spans.class::isInstance).toList()));
        return new Merge(1, inputs);
    }

    private static int tokenCount(TokenQuery query) {
        return query instanceof AtLeast(_, var parts)
                ? parts.stream().mapToInt(TokenSearch::tokenCount).sum()
                : 1;
    }

    private static boolean needsSort(TokenQuery query) {
        return query instanceof Spans
                || (query instanceof AtLeast(_, var parts)
                        && (tokenCount(query) > CURSORS_MAX
                                || parts.stream().anyMatch(TokenSearch::needsSort)));
    }

    /// Chooses among the parts of an AND. It counts their entries up to a growing limit, until one
    /// part ends.
    private List<TokenQuery> worthReading(List<TokenQuery> parts) {
        if (parts.size() <= CURSORS_MAX && parts.stream().noneMatch(TokenSearch::needsSort)) {
            return parts;
        }
        for (long limit = FIRST_COUNT_LIMIT; ; limit *= 4) {
            long least = limit;
            int shortest = -1;
            for (int i = 0; i < parts.size(); i++) {
                long count = count(parts.get(i), least);
                if (count < least) {
                    least = count;
                    shortest = i;
                }
            }
            if (shortest >= 0) {
                var kept = new ArrayList<>(List.of(parts.get(shortest)));
                long worth = least * ENTRIES_PER_FETCH;
                for (int i = 0; i < parts.size() && kept.size() < CURSORS_MAX; i++) {
                    if (i != shortest
                            && (!needsSort(parts.get(i)) || count(parts.get(i), worth) < worth)) {
                        kept.add(parts.get(i));
                    }
                }
                return kept;
            }
        }
    }

    /// Returns how many entries a query must read in full, or `limit` if they are no fewer.
    private long count(TokenQuery query, long limit) {
        if (limit == 0) {
            return 0;
        }
        if (query instanceof AtLeast(int needed, var parts)) {
            boolean isAnd = needed == parts.size();
            long count = isAnd ? limit : 0;
            for (var part : parts) {
                count = isAnd ? count(part, count) : count + count(part, limit - count);
            }
            return count;
        }
        long[] count = {0};
        read(spans(query).spans(), _ -> ++count[0] < limit);
        return count[0];
    }

    private static Spans spans(TokenQuery query) {
        return query instanceof Token(var token)
                ? new Spans(List.of(Span.of(token)), TokenQuery.TokenFilter.ANY)
                : (Spans) query;
    }

    /// Passes the entries of spans to `reader` until it returns false. Where it may, one cursor
    /// runs on into later spans, so that empty ones cost nothing.
    private void read(List<Span> spans, Predicate<KeyCursor> reader) {
        for (int next = 0; next < spans.size(); ) {
            int last = entries.isTracked() ? next : spans.size() - 1;
            try (var cursor = entries.scan(spans.get(next).from(), spans.get(last).to())) {
                while (true) {
                    Interrupts.check();
                    if (!cursor.next()) {
                        next = last + 1;
                        break;
                    }
                    while (Arrays.compareUnsigned(cursor.key(), spans.get(next).to()) >= 0) {
                        next++;
                    }
                    if (Arrays.compareUnsigned(cursor.key(), spans.get(next).from()) < 0) {
                        break;
                    }
                    if (!reader.test(cursor)) {
                        return;
                    }
                }
            }
        }
    }

    /// The rows of one token.
    private final class Postings implements RowKeys {
        private final byte[] token;
        private @Nullable KeyCursor cursor;
        private byte @Nullable [] current = FIRST;

        Postings(byte[] token) {
            this.token = token;
        }

        @Override
        public byte @Nullable [] seek(byte[] target) {
            for (int steps = 0;
                    current != null
                            && (cursor == null || Arrays.compareUnsigned(current, target) < 0);
                    steps++) {
                Interrupts.check();
                var open = cursor;
                if (open == null || steps == STEPS_PER_SEEK) {
                    close();
                    open = entries.scan(TokenBytes.concat(token, target), Span.of(token).to());
                    cursor = open;
                }
                current =
                        open.next()
                                ? Arrays.copyOfRange(open.key(), token.length, open.key().length)
                                : null;
            }
            return current;
        }

        @Override
        public void close() {
            if (cursor != null) {
                cursor.close();
                cursor = null;
            }
        }
    }

    /// The rows of any of some queries, which are read one after the other.
    private final class SortedKeys implements RowKeys {
        private final List<TokenQuery> parts;
        private @Nullable SpillMap keys;
        private @Nullable SpillCursor cursor;

        SortedKeys(List<TokenQuery> parts) {
            this.parts = parts;
        }

        @Override
        public byte @Nullable [] seek(byte[] target) {
            if (cursor == null) {
                var map = new SpillMap(heapLimit, TempFile::ofSession);
                keys = map;
                parts.forEach(part -> add(part, map));
                cursor = map.cursor(FIRST, null, false);
            }
            var key = cursor.peek();
            while (key != null && Arrays.compareUnsigned(key, target) < 0) {
                Interrupts.check();
                var _ = cursor.take(key, SpillMap.NEWEST);
                key = cursor.peek();
            }
            return key;
        }

        private void add(TokenQuery part, SpillMap map) {
            if (part instanceof AtLeast) {
                try (var rows = open(part)) {
                    for (var key = rows.seek(FIRST); key != null; key = rows.seek(after(key))) {
                        map.put(key, 0, null);
                    }
                }
                return;
            }
            var spans = spans(part);
            read(
                    spans.spans(),
                    entry -> {
                        int end = entries.tokenEnd(entry);
                        if (spans.filter().accepts(entry.key(), end)) {
                            map.put(
                                    Arrays.copyOfRange(entry.key(), end, entry.key().length),
                                    0,
                                    null);
                        }
                        return true;
                    });
        }

        @Override
        public void close() {
            if (keys != null) {
                keys.close();
            }
        }
    }

    /// The rows that at least `count` inputs have.
    private record Merge(int count, List<RowKeys> inputs) implements RowKeys {

        private static final Comparator<byte @Nullable []> ORDER =
                Comparator.nullsLast(Arrays::compareUnsigned);

        @Override
        public byte @Nullable [] seek(byte[] target) {
            var wanted = target;
            var found = new byte[inputs.size()] @Nullable [];
            while (true) {
                Interrupts.check();
                for (int i = 0; i < found.length; i++) {
                    var key = inputs.get(i).seek(wanted);
                    found[i] = key;
                    if (count == found.length) {
                        if (key == null) {
                            return null;
                        }
                        wanted = key;
                    }
                }
                Arrays.sort(found, ORDER);
                // No row below this one is in enough inputs.
                wanted = count > found.length ? null : found[count - 1];
                if (wanted == null || Arrays.equals(wanted, found[0])) {
                    return wanted;
                }
            }
        }

        @Override
        public void close() {
            inputs.forEach(RowKeys::close);
        }
    }
}
