package dev.mainstay.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.txn.MemoryReplica;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The notice for the name of a NOT NULL constraint, which the catalogs cannot hold.
class NotNullNamesTest {
    private final MemoryServer server =
            new MemoryServer(new MemoryReplica().newTransactionManager());

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void aChosenName_getsOneNotice() {
        var client = new TextClient();
        try (var session = server.open(client)) {
            var answer =
                    client.ask(
                            session,
                            """
                            create table t (a int constraint one not null, b int, c int,
                                d int constraint t_d_not_null not null, e int not null,
                                constraint two not null b);
                            create table child () inherits (t);
                            alter table t add constraint three not null c;
                            alter table t add f int constraint four not null
                            """);
            assertThat(answer).doesNotContain("!");
        }
        assertThat(client.notices)
                .map(notice -> notice.split("\"", -1)[1])
                .containsExactly("one", "two", "three", "four");
    }
}
