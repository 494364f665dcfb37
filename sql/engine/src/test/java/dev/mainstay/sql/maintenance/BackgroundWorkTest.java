package dev.mainstay.sql.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.memory.SqlThreads;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.support.Await;
import dev.mainstay.support.BackgroundBudget;
import dev.mainstay.support.BackgroundPacer;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Bulk work gives way to the short statements of other sessions.
class BackgroundWorkTest {
    private final MemoryReplica replica = new MemoryReplica();
    private final MemoryServer server = new MemoryServer(replica.newTransactionManager());
    private final TextClient client = new TextClient();
    private final TextClient otherClient = new TextClient();
    private final Session session = server.open(client);
    private final Session other = server.open(otherClient);

    @AfterEach
    void close() {
        session.close();
        other.close();
        server.close();
    }

    private int partsOfAnUpdate(Runnable afterPart) {
        var parts = new AtomicInteger();
        replica.setAfterPart(() -> {
            parts.incrementAndGet();
            afterPart.run();
        });
        assertThat(client.ask(session, "update t set n = n + 1")).startsWith("UPDATE 11000");
        return parts.get();
    }

    private boolean yieldsAfterShortStatements() {
        SqlThreads.run(
                "other",
                () -> {
                    for (int i = 0; i < 20; i++) {
                        otherClient.ask(other, "select 1");
                        other.idle();
                    }
                });
        return BackgroundPacer.isYielding();
    }

    @Test
    void aLargeTransaction_sendsSmallParts_onlyBesideShortStatements() {
        client.ask(session, "create table t as select generate_series(1, 11000) n");
        session.idle();
        // The store in memory reports no waits, and here counts as fast.
        BackgroundBudget.OF_PROCESS.noteCommand(0, false);

        assertThat(partsOfAnUpdate(() -> {})).isEqualTo(3);
        assertThat(
                        partsOfAnUpdate(() ->
                                Await.until(
                                        "the update gives way", this::yieldsAfterShortStatements)))
                .isGreaterThan(8);
    }
}
