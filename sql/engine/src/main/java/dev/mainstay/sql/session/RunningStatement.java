package dev.mainstay.sql.session;

import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.session.statement.ResultColumn;
import java.util.Iterator;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// A started statement: its rows, which are pulled one by one, and its command tag.
///
/// @param columns null if the client receives no rows; the rows are then only counted
/// @param tag such as `SELECT`; the row count is appended if `isCounted`
/// @param formats the result formats of a cursor; see `SessionClient.columns`
public record RunningStatement(
        @Nullable List<ResultColumn> columns,
        Rows rows,
        String tag,
        boolean isCounted,
        short[] formats) {

    public static final short[] TEXT = {};

    /// Returns a statement that has already finished.
    public static RunningStatement done(String tag) {
        return new RunningStatement(null, Listed.NONE, tag, false, TEXT);
    }

    public static RunningStatement of(
            List<ResultColumn> columns,
            Iterator<@Nullable Object[]> rows,
            String tag,
            short... formats) {
        return new RunningStatement(columns, new Listed(rows), tag, false, formats);
    }

    /// Like [#of], with the row count in the tag.
    public static RunningStatement counted(
            @Nullable List<ResultColumn> columns, Iterator<@Nullable Object[]> rows, String tag) {
        return new RunningStatement(columns, new Listed(rows), tag, true, TEXT);
    }

    /// Returns a statement that has finished, and has only counted its rows.
    public static RunningStatement counted(String tag, long count) {
        var rows = LongStream.range(0, count).mapToObj(_ -> Session.NO_ARGUMENTS);
        return counted(null, rows.iterator(), tag);
    }

    String tag(long rows) {
        return isCounted ? tag + ' ' + rows : tag;
    }

    /// Rows that are already computed.
    private record Listed(Iterator<@Nullable Object[]> rows) implements Rows.Once {

        static final Rows NONE = new Listed(List.<@Nullable Object[]>of().iterator());

        @Override
        public @Nullable Object @Nullable [] next() {
            return rows.hasNext() ? rows.next() : null;
        }

        @Override
        public void close() {}
    }
}
