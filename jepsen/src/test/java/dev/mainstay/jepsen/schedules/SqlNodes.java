package dev.mainstay.jepsen.schedules;

import dev.mainstay.jepsen.cluster.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The nodes of a Mainstay cluster, or one PostgreSQL, with a monitoring session on each node.
final class SqlNodes implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /// Tables that are changed more often would attract PostgreSQL's autovacuum, which locks them.
    private static final int MAX_REFILLS = 3;

    private static final String OPTIONS = "-c search_path=main -c deadlock_timeout=2ms";
    private static final String SCHEMAS = "('main', 'extra', 'moved', 'fresh')";

    /// The generated name of the part of a foreign key that refers to one partition, as PostgreSQL
    /// 15 and 18 choose it.
    private static final String KEY_FOR_PARTITION = "note_(k_part_fkey\\d*|part_\\d+)\\b";

    private static final String RELATIONS =
            " pg_class c join pg_namespace n on n.oid = c.relnamespace and nspname in " + SCHEMAS;
    private static final String IN_SCHEMAS = " join pg_namespace n on nspname in " + SCHEMAS;
    private static final List<String> CATALOG_QUERIES =
            List.of(
                    "select 'schema', nspname from pg_namespace where nspname in " + SCHEMAS,
                    "select 'relation', nspname, relname, relkind from" + RELATIONS,
                    "select 'column', relname, attname, format_type(atttypid, atttypmod),"
                            + " attnotnull, atthasdef from"
                            + RELATIONS
                            + " join pg_attribute on attrelid = c.oid where attnum > 0 and not"
                            + " attisdropped and relkind not in ('i', 'I')",
                    "select 'constraint', relname, conname, contype, convalidated from"
                            + RELATIONS
                            + " join pg_constraint on conrelid = c.oid"
                            // Only PostgreSQL 18 has rows for NOT NULL; `attnotnull` shows it.
                            + " where contype <> 'n'",
                    "select 'index', relname, indisvalid from"
                            + RELATIONS
                            + " join pg_index on indexrelid = c.oid",
                    "select 'partition', relname, inhparent::regclass, inhdetachpending from"
                            + RELATIONS
                            + " join pg_inherits on inhrelid = c.oid",
                    "select 'trigger', relname, tgname, tgenabled from"
                            + RELATIONS
                            + " join pg_trigger on tgrelid = c.oid where not tgisinternal",
                    "select 'type', nspname, typname, enumlabel from pg_type t"
                            + IN_SCHEMAS
                            + " and n.oid = typnamespace left join pg_enum on enumtypid = t.oid"
                            + " where typtype in ('e', 'd')",
                    "select 'function', nspname, proname, prosrc from pg_proc"
                            + IN_SCHEMAS
                            + " and n.oid = pronamespace");

    private final List<Integer> ports;
    private final String database;
    private final List<WireSession> monitors = new ArrayList<>();
    private final String setup = Files.readString(StatementGrammar.FOLDER.resolve("setup.sql"));
    private final String rows = Files.readString(StatementGrammar.FOLDER.resolve("rows.sql"));
    private boolean isOwnPostgres;
    private int leader;
    private int refills;

    /// Whether the catalog may differ from that of `setup.sql`.
    private boolean hasDdl = true;

    SqlNodes(List<Integer> ports, String database) throws IOException {
        this.ports = List.copyOf(ports);
        this.database = database;
        for (int port : ports) {
            monitors.add(new WireSession(port, database, OPTIONS));
        }
    }

    /// Connects to a PostgreSQL that the test has started, and whose backends it may therefore
    /// pause.
    static SqlNodes ofOwnPostgres(int port) throws IOException {
        var nodes = new SqlNodes(List.of(port), "postgres");
        nodes.isOwnPostgres = true;
        return nodes;
    }

    boolean isOwnPostgres() {
        return isOwnPostgres;
    }

    /// Restores the tables, once the sessions of the previous schedule have released their locks.
    ///
    /// @param expectsDdl whether the next schedule may change the catalog
    void reset(boolean expectsDdl) throws IOException {
        Await.until("a node leads", PATIENCE, this::findLeader);
        var _ = monitor(leader).rows("select pg_advisory_xact_lock(1), pg_advisory_xact_lock(2)");
        refills = hasDdl || refills == MAX_REFILLS ? 0 : refills + 1;
        var _ = monitor(leader).rows(refills == 0 ? setup + ";" + rows : rows);
        hasDdl = expectsDdl;
    }

    private boolean findLeader() {
        var leaders = new ArrayList<Integer>();
        for (int node = 0; node < ports.size(); node++) {
            if (monitor(node).run("select pg_is_in_recovery()").rows().contains("f")) {
                leaders.add(node);
            }
        }
        if (leaders.size() == 1) {
            leader = leaders.getFirst();
        }
        return leaders.size() == 1;
    }

    /// The node that comes so many places after the present leader.
    int afterLeader(int places) {
        return (leader + places) % ports.size();
    }

    WireSession monitor(int node) {
        return monitors.get(node);
    }

    WireSession connect(int node) throws IOException {
        var route = node == leader ? "" : " -c ha.route=leader";
        return new WireSession(ports.get(node), database, OPTIONS + route);
    }

    /// Promotes the next node. A single server stays as it is.
    void switchOver() throws IOException {
        int next = afterLeader(1);
        if (next != leader) {
            var _ = monitor(next).rows("select pg_promote()");
            Await.until("the promoted node leads", PATIENCE, () -> findLeader() && leader == next);
        }
    }

    /// The rows of all tables and, after DDL, the committed catalog: a line for each fact.
    List<String> contents() throws IOException {
        var session = monitor(leader);
        var facts = new ArrayList<String>();
        for (var query : hasDdl ? CATALOG_QUERIES : List.<String>of()) {
            var outcome = session.run(query);
            facts.addAll(outcome.isError() ? List.of(outcome.status()) : outcome.rows());
        }
        facts.replaceAll(fact -> fact.replaceFirst(KEY_FOR_PARTITION, "note_part"));
        var tables = "select nspname || '.' || relname from" + RELATIONS + " where relkind = 'r'";
        for (var table : session.rows(tables)) {
            var outcome = session.run("select * from " + table);
            facts.add(table + " " + (outcome.isError() ? outcome.status() : outcome.rows()));
        }
        return facts;
    }

    /// Compares all valid indexes with their tables. The outcome is an error if one differs.
    StepOutcome checkIndexes() {
        return monitor(leader)
                .run(
                        "select public.bt_index_check(c.oid, true) from"
                                + RELATIONS
                                + " join pg_index on indexrelid = c.oid"
                                + " where indisvalid and relkind = 'i'");
    }

    @Override
    public void close() throws IOException {
        for (var monitor : monitors) {
            monitor.close();
        }
    }
}
