package dev.mainstay.sql;

import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.execute.parallel.RangeServer;
import dev.mainstay.sql.script.Server;
import dev.mainstay.sql.service.OneNodeCluster;
import dev.mainstay.sql.service.Publishers;
import dev.mainstay.sql.service.ScanHelpers;
import dev.mainstay.sql.session.Login;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import java.sql.Connection;
import org.jspecify.annotations.Nullable;

/// The whole engine over a store in memory, for scripts to run on.
public final class MemoryServer implements Server {

    private static final int MAX_SESSIONS = 10;

    private final SqlEngine engine;
    private final Sessions sessions;

    /// The other node, if this one is a follower whose sessions write through it.
    private @Nullable MemoryServer leader;

    MemoryServer() {
        this(MemoryReplica.standalone());
    }

    public MemoryServer(TransactionManager transactions) {
        this(transactions, ScanHelpers.NONE);
    }

    MemoryServer(TransactionManager transactions, ScanHelpers helpers) {
        engine = new SqlEngine(transactions, new OneNodeCluster(), Publishers.NONE, helpers);
        sessions = new Sessions(transactions, new CatalogStore(), engine, 0, MAX_SESSIONS);
    }

    /// Returns a follower whose sessions have `ha.route = leader`.
    static MemoryServer routed() {
        var first = new MemoryReplica();
        var leader = new MemoryServer(first.newTransactionManager());
        first.setCounting(leader.engine::serveSequenceRequest);
        var follower = new MemoryServer(new MemoryReplica(first).standby().newTransactionManager());
        follower.leader = leader;
        return follower;
    }

    RangeServer rangeServer() {
        return engine.rangeServer(sessions);
    }

    @Override
    public Connection connect() {
        var client = new TextClient();
        var session = sessions.open(new Login("postgres", true, "postgres"), client);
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
}
