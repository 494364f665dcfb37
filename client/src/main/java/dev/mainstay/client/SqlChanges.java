package dev.mainstay.client;

import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;

/// Opens a [SqlFeed] of the committed changes to SQL tables. Immutable and thread-safe.
///
/// ```java
/// try (var feed = SqlChanges.over(url).tables("stock").after(saved)) {
///     while (true) {
///         var commit = feed.next();
///         commit.changes().forEach(change -> System.out.println(change.row()));
///         saved = commit.position();
///     }
/// }
/// ```
///
/// Any node can serve a feed, and a position is valid on all of them. Add `readFromFollowers=true`
/// to the URL to keep the load off the leader. The user needs the privileges SELECT and HISTORY on
/// the tables.
public final class SqlChanges {

    private final ConnectionSource source;
    private final List<String> tables;

    private SqlChanges(ConnectionSource source, List<String> tables) {
        this.source = source;
        this.tables = tables;
    }

    /// Connects to a URL such as `jdbc:mainstay://db1:7400,db2:7400/postgres?user=app`. Mainstay's
    /// driver opens a `jdbc:postgresql:` URL too.
    public static SqlChanges over(String url) {
        return new SqlChanges(new ConnectionSource(url, /* isReadOnly= */ true), List.of());
    }

    /// Follows all tables that the data source's user may read. Give the data source a
    /// `jdbc:mainstay:` URL: PostgreSQL's driver stays on a follower that is cut off.
    public static SqlChanges over(DataSource source) {
        return new SqlChanges(new ConnectionSource(source), List.of());
    }

    /// Follows only these tables, named as in SQL: `stock`, `shop.orders`, `"Mixed Case"`.
    public SqlChanges tables(String... names) {
        if (names.length == 0) {
            throw new IllegalArgumentException("which tables?");
        }
        return new SqlChanges(source, List.of(names));
    }

    /// Resumes after a position from [SqlCommit#position] or [SqlFeed#position]. The empty position
    /// means [#fromRows].
    public SqlFeed after(String position) {
        return new SqlFeed(source, tables, position);
    }

    /// Starts with the tables' current content: for each table a TRUNCATE, then its rows as
    /// INSERTs. Later commits follow without a gap.
    ///
    /// The rows arrive in batches. All batches but the last have the empty position, because a
    /// reader that stops among them must start again.
    public SqlFeed fromRows() {
        return after("");
    }

    /// Starts with the transactions that commit after this call.
    public SqlFeed fromNow() throws SQLException, InterruptedException {
        return after(SqlFeed.now(source));
    }
}
