package dev.mainstay.client;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.RangeRequest;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/// The entries of a key range at one revision, which an iterator fetches a page at a time. Get one
/// from [KeyValueStore#scan]. It holds nothing on the nodes, and need not be closed.
///
/// An iterator's methods throw [CompactedException] if the revision is compacted meanwhile. After
/// another [MainstayException], a further call tries the same page again. An interrupt also throws
/// a `MainstayException`, and leaves the thread's interrupt status set.
public final class KeyScan implements Iterable<KeyValue> {

    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final KeyValueStore store;
    private final KeyRange range;
    private final RangeRequest wanted;
    private final long limit;
    private final RangeResult firstPage;
    private final long revision;
    private final RangeOptions laterPages;

    KeyScan(KeyValueStore store, KeyRange range, RangeOptions options, int pageSize)
            throws InterruptedException {
        this.store = store;
        this.range = range;
        wanted = options.request(range);
        if (pageSize < 1) {
            throw new IllegalArgumentException("a page has at least one entry: " + pageSize);
        }
        if (wanted.getSortTarget() != RangeRequest.SortTarget.KEY || wanted.getCountOnly()) {
            throw new IllegalArgumentException("a scan returns entries in the order of their keys");
        }
        limit = wanted.getLimit() == 0 ? Long.MAX_VALUE : wanted.getLimit();
        // The client filters, because a node that filters reads the whole range for each page.
        var paged = options.modRevisions(0, 0).createRevisions(0, 0).limit(pageSize);
        firstPage = store.getAll(range, paged);
        revision = wanted.getRevision() == 0 ? firstPage.revision() : wanted.getRevision();
        // Any node can serve a later page, once it has applied the revision.
        laterPages = paged.atRevision(revision).mode(ReadMode.session(revision));
    }

    /// Returns the revision of all pages. A watch that starts at the next revision misses nothing.
    public long revision() {
        return revision;
    }

    @Override
    public Iterator<KeyValue> iterator() {
        return new Entries();
    }

    @Override
    public Spliterator<KeyValue> spliterator() {
        return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED);
    }

    public Stream<KeyValue> stream() {
        return StreamSupport.stream(spliterator(), false);
    }

    private RangeResult pageAfter(Bytes last) {
        var rest =
                wanted.getSortOrder() == RangeRequest.SortOrder.DESCEND
                        ? new KeyRange(range.from(), last)
                        : new KeyRange(Bytes.of(last.wire().concat(ZERO)), range.end());
        try {
            return store.getAll(rest, laterPages);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MainstayException("the scan was interrupted", e);
        }
    }

    private boolean isWanted(KeyValue entry) {
        return isWithin(entry.modRevision(), wanted.getMinModRevision(), wanted.getMaxModRevision())
                && isWithin(
                        entry.createRevision(),
                        wanted.getMinCreateRevision(),
                        wanted.getMaxCreateRevision());
    }

    private static boolean isWithin(long value, long min, long max) {
        return value >= min && (max == 0 || value <= max);
    }

    private final class Entries implements Iterator<KeyValue> {

        private RangeResult page = firstPage;
        private int index;
        private long returned;

        @Override
        public boolean hasNext() {
            while (returned < limit && (index < page.entries().size() || page.more())) {
                if (index == page.entries().size()) {
                    page = pageAfter(page.entries().get(index - 1).key());
                    index = 0;
                } else if (isWanted(page.entries().get(index))) {
                    return true;
                } else {
                    index++;
                }
            }
            return false;
        }

        @Override
        public KeyValue next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            returned++;
            return page.entries().get(index++);
        }
    }
}
