package dev.mainstay.sql;

import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.engine.SqlEngine;
import dev.mainstay.sql.execute.parallel.RangeServer;
import dev.mainstay.sql.script.Server;
import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.service.OneNodeCluster;
import dev.mainstay.sql.service.Publishers;
import dev.mainstay.sql.service.ScanHelpers;
import dev.mainstay.sql.session.Engine;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The whole engine over a store in memory, for scripts to run on.
public final class MemoryServer implements Server {

    private final CatalogStore catalogs;
    private final SqlEngine engine;
    private final Sessions sessions;

    /// The other node, if this one is a follower whose sessions write through it.
    private @Nullable MemoryServer leader;

    public MemoryServer() {
        this(MemoryReplica.standalone());
    }

    public MemoryServer(TransactionManager transactions) {
        this(over(transactions));
    }

    private MemoryServer(Builder options) {
        catalogs = new CatalogStore(options.member);
        engine =
                new SqlEngine(
                        options.transactions,
                        options.cluster,
                        options.publishers,
                        options.scanHelpers);
        sessions =
                new Sessions(
                        options.transactions,
                        catalogs,
                        options.wrapper.apply(engine),
                        options.node,
                        options.maxSessions);
    }

    /// Begins a server that differs from the usual one.
    public static Builder over(TransactionManager transactions) {
        return new Builder(transactions);
    }

    /// Returns a follower whose sessions have `ha.route = leader`.
    public static MemoryServer routed() {
        return routed(new OneNodeCluster());
    }

    /// @param cluster the follower's
    public static MemoryServer routed(Cluster cluster) {
        var first = new MemoryReplica();
        var leader = new MemoryServer(first.newTransactionManager());
        first.setCounting(leader.engine::serveSequenceRequest);
        var follower =
                over(new MemoryReplica(first).standby().newTransactionManager())
                        .cluster(cluster)
                        .start();
        follower.leader = leader;
        return follower;
    }

    public SqlEngine engine() {
        return engine;
    }

    public Sessions sessions() {
        return sessions;
    }

    public CatalogStore catalogs() {
        return catalogs;
    }

    /// Opens a session of the superuser `postgres` in the database `postgres`.
    public Session open(TextClient client) {
        return sessions.open(new Login("postgres", true, "postgres"), client);
    }

    public RangeServer rangeServer() {
        return engine.rangeServer(sessions);
    }

    @Override
    public Connection connect() {
        var client = new TextClient();
        var session = open(client);
        if (leader != null) {
            session.settings().setDefault("ha.route", "leader");
        }
        return new Connection() {
            @Override
            public String ask(String sql) {
                return client.ask(session, sql);
            }

            @Override
            public boolean isBlocked() {
                return !sessions.blockers(session.processId()).isEmpty();
            }

            @Override
            public void close() {
                session.close();
            }
        };
    }

    @Override
    public void close() {
        sessions.close();
        if (leader != null) {
            leader.close();
        }
    }

    /// The options of a [MemoryServer].
    public static final class Builder {

        private final TransactionManager transactions;
        private Cluster cluster = new OneNodeCluster();
        private Publishers publishers = Publishers.NONE;
        private ScanHelpers scanHelpers = ScanHelpers.NONE;
        private UnaryOperator<Engine> wrapper = UnaryOperator.identity();
        private String member = "";
        private int node = 0;
        private int maxSessions = 10;

        private Builder(TransactionManager transactions) {
            this.transactions = transactions;
        }

        public Builder cluster(Cluster cluster) {
            this.cluster = cluster;
            return this;
        }

        public Builder publishers(Publishers publishers) {
            this.publishers = publishers;
            return this;
        }

        public Builder scanHelpers(ScanHelpers scanHelpers) {
            this.scanHelpers = scanHelpers;
            return this;
        }

        /// Puts something between the sessions and the engine, such as a recorder.
        public Builder wrapper(UnaryOperator<Engine> wrapper) {
            this.wrapper = wrapper;
            return this;
        }

        /// Sets the member name, by which per-node settings apply.
        public Builder member(String member) {
            this.member = member;
            return this;
        }

        /// Sets the number of the node, which is part of the process ids of its sessions.
        public Builder node(int node) {
            this.node = node;
            return this;
        }

        public Builder maxSessions(int maxSessions) {
            this.maxSessions = maxSessions;
            return this;
        }

        public MemoryServer start() {
            return new MemoryServer(this);
        }
    }
}
