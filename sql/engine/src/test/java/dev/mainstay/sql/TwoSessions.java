package dev.mainstay.sql;

import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.session.statement.BoundArguments;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.PgType;
import java.util.List;

/// A session that speaks both query protocols, and another session of the same database.
public final class TwoSessions implements AutoCloseable {

    public static final BoundArguments NO_ARGUMENTS =
            new BoundArguments() {
                @Override
                public int count() {
                    return 0;
                }

                @Override
                public Object read(int index, PgType type, Formats formats) {
                    throw new IndexOutOfBoundsException(index);
                }
            };

    private final TransactionManager transactions = MemoryReplica.standalone();
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final TextClient otherClient = new TextClient();
    private final Login login = new Login("postgres", true, "postgres");
    private final Session session = server.sessions().open(login, client);
    private final Session other = server.sessions().open(login, otherClient);

    public String ask(String sql) {
        return client.ask(session, sql);
    }

    public String askOther(String sql) {
        return otherClient.ask(other, sql);
    }

    /// Sends messages, and then Sync.
    public String send(Runnable messages) {
        return client.ask(session, messages);
    }

    /// Sends Parse and Bind.
    public void bind(String portal, String sql) {
        session.parse("", sql, List.of());
        session.bind(portal, "", NO_ARGUMENTS, new short[0]);
    }

    public void execute(String portal, long max) {
        session.execute(portal, max);
    }

    /// Sends Close, and writes its reply as the server does.
    public void closeStatement(String name) {
        session.closeStatement(name);
        client.line("closed");
    }

    @Override
    public void close() {
        session.close();
        other.close();
        server.close();
    }
}
