package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.SqlConnection.literal;

import java.util.List;
import java.util.Set;

/// The two publications of a move, which must never make the source refuse or delay a statement.
///
/// Tables without a replica identity have a publication of their own, for inserts only. In a
/// publication of updates and deletes, the source would refuse these statements to its clients.
final class Publications {
    private static final String CHANGES = "mainstay_move_in";
    private static final String INSERTS = CHANGES + "_inserts";

    /// Both names, as a list for SQL.
    static final String NAMES = CHANGES + ", " + INSERTS;

    private static final String MEMBERS =
            "SELECT prrelid FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid"
                    + " WHERE pubname ";

    private final SqlConnection source;

    Publications(SqlConnection source) {
        this.source = source;
    }

    /// Returns whether an object of the source's schema is one that the move has created.
    static boolean owns(SchemaStep step) {
        return step.kind().startsWith("PUBLICATION")
                && step.sql().matches("(?s)\\w+ PUBLICATION (" + CHANGES + "|" + INSERTS + ") .*");
    }

    boolean exist() {
        return source.isTrue("SELECT true FROM pg_publication WHERE pubname = " + literal(CHANGES));
    }

    /// Publishes the tables that an earlier run has not published.
    ///
    /// Each table has a transaction of its own. Its lock may have to wait for a VACUUM or an index
    /// build, and locks that were held meanwhile would stall the application's TRUNCATE or LOCK of
    /// other tables, and everybody who queues behind those.
    void publish(List<SourceTable> tables) {
        if (!exist()) {
            // Version 18 refuses an UPDATE if the identity has an unpublished generated column.
            var generated =
                    source.majorVersion() >= 18 ? " WITH (publish_generated_columns = stored)" : "";
            source.execute(
                    "CREATE PUBLICATION %s%s; CREATE PUBLICATION %s WITH (publish = 'insert, truncate')"
                            .formatted(CHANGES, generated, INSERTS));
        }
        for (var table : unpublished(tables)) {
            source.execute(
                    "ALTER PUBLICATION %s ADD TABLE ONLY %s"
                            .formatted(table.hasIdentity() ? CHANGES : INSERTS, table.sql()));
        }
    }

    /// Returns the logged tables that are in neither publication.
    List<SourceTable> unpublished(List<SourceTable> tables) {
        var members =
                Set.copyOf(source.column(MEMBERS + "IN ('" + CHANGES + "', '" + INSERTS + "')"));
        return tables.stream()
                .filter(table -> table.isLogged() && !members.contains(Long.toString(table.oid())))
                .toList();
    }

    /// Fails if a table has lost its replica identity since it was published. Such a table is first
    /// taken out of the publication, because the source refuses its updates and deletes.
    void checkIdentities() {
        var findings = new Findings();
        for (var table :
                source.column(
                        "SELECT c.oid::regclass FROM pg_class c WHERE c.oid IN (%s = %s) AND NOT %s"
                                .formatted(MEMBERS, literal(CHANGES), SourceTable.HAS_IDENTITY))) {
            source.execute("ALTER PUBLICATION " + CHANGES + " DROP TABLE ONLY " + table);
            findings.error(
                    "table " + table,
                    "has lost its replica identity. It is no longer published, so that the source"
                            + " takes its updates again");
        }
        findings.requireNoErrors("the move cannot go on. Add --abort, and begin again:");
    }

    void drop() {
        source.execute("DROP PUBLICATION IF EXISTS " + NAMES);
    }
}
