package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.ReadView.Visitor;
import dev.mainstay.statemachine.mvcc.Version;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Merges a transaction's own writes into a scan of the stored keys, in key order. Pass the overlay
/// to the scan as its visitor, then call [#finish].
final class Overlay<T> implements Visitor {

    private final Iterator<Map.Entry<Key, T>> written;
    private final Function<T, @Nullable Version> version;
    private final Visitor visitor;
    private Map.@Nullable Entry<Key, T> next;
    private boolean wantsMore = true;

    /// @param version extracts the written version, which is null for a deleted key
    Overlay(NavigableMap<Key, T> written, Function<T, @Nullable Version> version, Visitor visitor) {
        this.written = written.entrySet().iterator();
        this.version = version;
        this.visitor = visitor;
        advance();
    }

    @Override
    public boolean visit(Key key, Version stored) {
        while (wantsMore && next != null && next.getKey().compareTo(key) < 0) {
            visitWritten(next);
        }
        if (!wantsMore) {
            return false;
        }
        if (next != null && next.getKey().equals(key)) {
            visitWritten(next);
        } else {
            wantsMore = visitor.visit(key, stored);
        }
        return wantsMore;
    }

    void finish() {
        while (wantsMore && next != null) {
            visitWritten(next);
        }
    }

    private void visitWritten(Map.Entry<Key, T> entry) {
        var own = version.apply(entry.getValue());
        if (own != null) {
            wantsMore = visitor.visit(entry.getKey(), own);
        }
        advance();
    }

    private void advance() {
        next = written.hasNext() ? written.next() : null;
    }
}
