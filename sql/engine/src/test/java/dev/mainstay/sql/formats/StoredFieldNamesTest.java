package dev.mainstay.sql.formats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The field names in stored SQL, where PostgreSQL's answers cannot be recorded. The script
/// `query/whole-rows-in-views` has the other cases.
class StoredFieldNamesTest {
    private static final String VIEW = "view v as select to_json(s) from (select 1 id, 2 id) s";

    private final MemoryServer server = new MemoryServer();
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String text) {
        return client.ask(session, text).lines().findFirst().orElseThrow();
    }

    @Test
    void aViewOfReleaseThree_keepsItsAliases_untilItIsReplaced() {
        ask("create view v as select to_json(s) from (select 1 id, 2 id) s(id, id_1)");
        assertThat(ask("table v")).isEqualTo("{\"id\":1,\"id_1\":2}");
        ask("create or replace " + VIEW);
        assertThat(ask("table v")).isEqualTo("{\"id\":1,\"id\":2}");
    }

    /// PostgreSQL refuses this view, but release 0.3 ran it.
    @Test
    void aSubquery_mayUseTheGroupedRowOfAJoin() {
        ask("create table a as select 1 id, 2 x; create table b as select 3 id");
        ask("create view v as select (select to_json(j)::text) from (a cross join b) j group by j");
        assertThat(ask("alter table a rename x to z")).isEqualTo("ALTER TABLE");
        assertThat(ask("table v")).isEqualTo("{\"id\":1,\"x\":2,\"id\":3}");
    }

    @Test
    void aUser_cannotWriteFieldNames() {
        assertThat(ask("select * from (select 1) s(a) as (b)")).startsWith("! 42601");
    }
}
