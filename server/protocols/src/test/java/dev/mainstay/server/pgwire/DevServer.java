package dev.mainstay.server.pgwire;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.service.OneNodeCluster;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.txn.MemoryReplica;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// One node without a cluster: the SQL port over a database in memory, for trying clients.
public final class DevServer {

    private DevServer() {}

    /// @param port 0 takes a free one
    public static PgPort open(int port) throws IOException {
        return open(port, new MemoryReplica());
    }

    /// @param followers names of others that are said to be there
    public static PgPort open(int port, MemoryReplica replica, String... followers)
            throws IOException {
        var sessions = sessions(replica, 500, List.of(followers));
        return PgPort.open("127.0.0.1", port, sessions, (node, process, key) -> {});
    }

    /// The sessions of a new database.
    public static Sessions sessions(int limit) {
        return sessions(new MemoryReplica(), limit);
    }

    public static Sessions sessions(MemoryReplica replica, int limit) {
        return sessions(replica, limit, List.of());
    }

    private static Sessions sessions(MemoryReplica replica, int limit, List<String> followers) {
        return sessions(replica, limit, followers, 0);
    }

    /// @param node the number that is part of each process id
    static Sessions sessions(MemoryReplica replica, int limit, List<String> followers, int node) {
        var transactions = replica.newTransactionManager();
        var made = new CompletableFuture<Sessions>();
        var server =
                MemoryServer.over(transactions)
                        .cluster(new OneNodeCluster(replica, followers, made::join))
                        .member("n1")
                        .node(node)
                        .maxSessions(limit)
                        .start();
        replica.setCounting(server.engine()::serveSequenceRequest);
        made.complete(server.sessions());
        return server.sessions();
    }

    public static void main(String[] arguments) throws Exception {
        int port = arguments.length == 0 ? 7400 : Integer.parseInt(arguments[0]);
        try (var server = open(port)) {
            System.out.println("psql -h 127.0.0.1 -p " + server.port() + " -U postgres");
            Thread.currentThread().join();
        }
    }
}
