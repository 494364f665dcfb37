package dev.mainstay.server.subscription;

import dev.mainstay.sql.copy.CopySource;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.service.Publishers;
import dev.mainstay.sql.session.subscription.SubscriptionSession;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.postgresql.copy.CopyOut;

/// Copies one table from the publisher, like PostgreSQL's `tablesync.c`.
///
/// A temporary slot gives the copy a snapshot, and the LSN at which that snapshot ends. The LSN is
/// committed with the rows, and the stream later skips the table's changes before it. The stream
/// stands still meanwhile, so it cannot pass the LSN, and nothing has to catch up. A copy that is
/// cut off leaves nothing behind on either side.
final class TableCopy implements CopySource {
    private final PublisherConnection publisher;
    private final Publishers.TableName name;
    private final String shownName;
    private @Nullable CopyOut rows;
    private ByteBuffer row = ByteBuffer.allocate(0);

    TableCopy(PublisherConnection publisher, Publishers.TableName name) {
        this.publisher = publisher;
        this.name = name;
        shownName = "\"" + name.schema() + "." + name.name() + "\"";
    }

    void run(int table, SubscriptionSession session) {
        var slot =
                "mainstay_sync_"
                        + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
        publisher.query(
                "table copy could not start transaction on publisher",
                "BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ");
        long lsn = publisher.createSlot(slot, true);
        if (lsn < session.position()) {
            throw PublisherConnection.behind(lsn, session.position());
        }
        var columns = new ArrayList<String>();
        var select = select(columns);
        rows =
                publisher.copyOut(
                        "could not start initial contents copy for table " + shownName,
                        "COPY (" + select + ") TO STDOUT");
        session.copy(table, name, columns, this, lsn);
        publisher.query("table copy could not finish transaction on publisher", "COMMIT");
        publisher.dropSlot(slot);
    }

    /// Returns the query for the published rows, and adds its columns to `columns`.
    private String select(List<String> columns) {
        var what = "could not fetch table info for table " + shownName + " from publisher";
        var table =
                PublisherConnection.identifier(name.schema())
                        + "."
                        + PublisherConnection.identifier(name.name());
        var oid = PublisherConnection.literal(table) + "::pg_catalog.regclass";
        var published =
                "FROM pg_catalog.pg_publication_tables WHERE schemaname = %s AND tablename = %s AND pubname IN (%s)"
                        .formatted(
                                PublisherConnection.literal(name.schema()),
                                PublisherConnection.literal(name.name()),
                                publisher.publications());
        var rules = publisher.query(what, "SELECT DISTINCT attnames::text, rowfilter " + published);
        if (rules.isEmpty()) {
            throw SqlErrors.undefinedObject(
                            "table " + shownName + " is in none of the subscription's publications")
                    .withHint("Publish it, or run ALTER SUBSCRIPTION ... REFRESH PUBLICATION.");
        }
        if (rules.stream().map(List::getFirst).distinct().count() > 1) {
            throw SqlErrors.notSupported(
                    "cannot use different column lists for table "
                            + shownName
                            + " in different publications");
        }
        publisher
                .query(
                        what,
                        "SELECT attname FROM pg_catalog.pg_attribute WHERE attrelid = %s AND attnum > 0 %s AND attname IN (SELECT pg_catalog.unnest(attnames) %s) ORDER BY attnum"
                                .formatted(
                                        oid,
                                        publisher.copiesGeneratedColumns()
                                                ? ""
                                                : "AND attgenerated = ''",
                                        published))
                .forEach(found -> columns.add(Objects.requireNonNull(found.getFirst())));
        var kind =
                publisher
                        .query(what, "SELECT relkind FROM pg_catalog.pg_class WHERE oid = " + oid)
                        .getFirst()
                        .getFirst();
        boolean isFiltered = rules.stream().allMatch(rule -> rule.get(1) != null);
        return "SELECT %s FROM %s%s%s"
                .formatted(
                        columns.stream()
                                .map(PublisherConnection::identifier)
                                .collect(Collectors.joining(", ")),
                        "p".equals(kind) ? "" : "ONLY ",
                        table,
                        isFiltered
                                ? rules.stream()
                                        .map(rule -> "(" + rule.get(1) + ")")
                                        .collect(Collectors.joining(" OR ", " WHERE ", ""))
                                : "");
    }

    @Override
    public int read(byte[] into, int from, int length) {
        int count = 0;
        while (count < length && (row.hasRemaining() || nextRow())) {
            int part = Math.min(length - count, row.remaining());
            row.get(into, from + count, part);
            count += part;
        }
        return count == 0 ? -1 : count;
    }

    private boolean nextRow() {
        try {
            var next = rows == null ? null : publisher.readRow(rows);
            if (next == null) {
                rows = null;
                return false;
            }
            row = ByteBuffer.wrap(next);
            return true;
        } catch (SQLException e) {
            throw PublisherConnection.failure(
                    "could not receive the rows of table " + shownName, e);
        }
    }
}
