package dev.mainstay.sql.system;

import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Iterators that compute the rows of a system relation when the reader reaches them. Unlike a
/// stream's iterator, they buffer nothing.
final class LazyRows {

    private LazyRows() {}

    /// Returns one row for each item.
    static <T> Iterator<@Nullable Object[]> map(
            Iterator<T> items, Function<T, @Nullable Object[]> rowOf) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return items.hasNext();
            }

            @Override
            public @Nullable Object[] next() {
                return rowOf.apply(items.next());
            }
        };
    }

    /// Returns the rows of all parts.
    static <T> Iterator<@Nullable Object[]> flatten(
            Iterable<T> parts, Function<T, Iterator<@Nullable Object[]>> rowsOf) {
        var remaining = parts.iterator();
        return new Iterator<>() {
            private Iterator<@Nullable Object[]> current = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                while (!current.hasNext() && remaining.hasNext()) {
                    current = rowsOf.apply(remaining.next());
                }
                return current.hasNext();
            }

            @Override
            public @Nullable Object[] next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return current.next();
            }
        };
    }
}
