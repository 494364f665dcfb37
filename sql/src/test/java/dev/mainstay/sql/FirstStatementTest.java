package dev.mainstay.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.service.OneNodeCluster;
import dev.mainstay.sql.session.Login;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Statements that need the catalog before the session has begun a transaction.
class FirstStatementTest {
    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newDatabase();
    private final Sessions sessions =
            new Sessions(
                    transactions,
                    new CatalogStore(),
                    new SqlEngine(transactions, new OneNodeCluster()),
                    0,
                    1);
    private final TextClient client = new TextClient();
    private final Session session = sessions.open(new Login("postgres", true, "postgres"), client);

    @AfterEach
    void close() {
        session.close();
        sessions.close();
    }

    @Test
    void showAll_includesTheLocaleOfTheDatabase() {
        assertThat(client.ask(session, "show all")).contains("lc_collate", "lc_ctype");
    }
}
