package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.service.MemberRequest.StatementDetails;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One of the views `ha.statement_*`. A condition on `dbid` or `queryid` is passed on to the
/// members, which then send only the rows of that statement.
record StatementTable(StatementDetails.Kind kind) implements SystemScan.Table {

    private static final int DBID = 3;
    private static final int QUERYID = 4;

    @Override
    public void read(SystemScan request) {
        open(request).forEachRemaining(request.rows());
    }

    @Override
    public Iterator<@Nullable Object[]> open(SystemScan request) {
        var view = request.catalog().relation(BuiltInObjects.HA, kind.view());
        var columns = Objects.requireNonNull(view).columns();
        int database = Objects.requireNonNullElse(request.oid(DBID), 0);
        long queryId = request.pins().get(QUERYID) instanceof Long id ? id : 0;
        var rows =
                request.env()
                        .session()
                        .serverRows()
                        .statementRows(new StatementDetails(kind, database, queryId, 0));
        return LazyRows.map(
                rows,
                values -> columns.stream().map(column -> values.get(column.name())).toArray());
    }
}
