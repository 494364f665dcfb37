package dev.mainstay.sql.session;

import dev.mainstay.sql.execute.Rows;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement that is being run: its rows, pulled one by one, and then its tag.
///
/// @param columns null if the client sees no rows: then they only count
/// @param tag as `SELECT`, to which the number of rows is added if `isCounted`
/// @param formats in which a cursor gives its rows; see [SessionClient#row]
record RunningStatement(
        @Nullable List<ResultColumn> columns,
        Rows rows,
        String tag,
        boolean isCounted,
        short[] formats) {

    static final short[] TEXT = {};

    static final Rows NO_ROWS = Listed.NONE;

    /// One that is done already.
    static RunningStatement done(String tag) {
        return new RunningStatement(null, Listed.NONE, tag, false, TEXT);
    }

    static RunningStatement of(
            List<ResultColumn> columns,
            Iterator<@Nullable Object[]> rows,
            String tag,
            short... formats) {
        return new RunningStatement(columns, new Listed(rows), tag, false, formats);
    }

    /// As [#of], with the number of rows in the tag.
    static RunningStatement counted(
            List<ResultColumn> columns, Iterator<@Nullable Object[]> rows, String tag) {
        return new RunningStatement(columns, new Listed(rows), tag, true, TEXT);
    }

    String tag(long rows) {
        return isCounted ? tag + ' ' + rows : tag;
    }

    /// Rows that are there already.
    private record Listed(Iterator<@Nullable Object[]> rows) implements Rows {

        static final Rows NONE = new Listed(List.<@Nullable Object[]>of().iterator());

        @Override
        public @Nullable Object @Nullable [] next() {
            return rows.hasNext() ? rows.next() : null;
        }

        @Override
        public void rewind() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }
}
