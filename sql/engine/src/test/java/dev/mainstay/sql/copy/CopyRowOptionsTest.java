package dev.mainstay.sql.copy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import java.io.ByteArrayInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The options ON_ERROR, REJECT_LIMIT, LOG_VERBOSITY and DEFAULT of COPY FROM.
class CopyRowOptionsTest {
    private static final String BAD_ROWS = "1,1,a\nx,2,b\n3,-3,c\n4,,d\n5,5,long\n6,6,f\n";

    private final MemoryServer server =
            new MemoryServer(new MemoryReplica().newTransactionManager());
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    @BeforeEach
    void createTable() {
        ask("create domain positive as int not null check (value > 0)");
        ask("create table t (id int primary key, p positive, v varchar(2) default 'd', n serial)");
    }

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String sql) {
        return client.ask(session, sql).strip();
    }

    private String copy(String options, String data) {
        client.copyData = new ByteArrayInputStream(data.getBytes(UTF_8))::read;
        return ask("copy t (id, p, v) from stdin (" + options + ")");
    }

    private String rows() {
        return ask("select string_agg(t::text, ' ' order by id) from t")
                .lines()
                .findFirst()
                .orElseThrow();
    }

    @Test
    void onErrorIgnore_skipsValuesThatTheTypeOrDomainRefuses() {
        assertThat(copy("format csv, on_error ignore, log_verbosity verbose", BAD_ROWS))
                .isEqualTo("COPY 2");
        assertThat(rows()).isEqualTo("(1,1,a,1) (6,6,f,2)");
        assertThat(client.notices)
                .map(notice -> notice.replace(" due to data type incompatibility", ""))
                .containsExactly(
                        "skipping row at line 2 for column \"id\": \"x\"",
                        "skipping row at line 3 for column \"p\": \"-3\"",
                        "skipping row at line 4 for column \"p\": null input",
                        "skipping row at line 5 for column \"v\": \"long\"",
                        "4 rows were skipped");
    }

    @Test
    void anOmittedColumn_skipsItsDomainAsInPostgres() {
        client.copyData = new ByteArrayInputStream("1\n2\n".getBytes(UTF_8))::read;
        assertThat(ask("copy t (id) from stdin")).isEqualTo("COPY 2");
        assertThat(client.notices).isEmpty();
    }

    @Test
    void onErrorIgnore_stillFailsOnABadLineOrADuplicateKey() {
        assertThat(copy("format csv, on_error ignore", "1,1\n")).startsWith("! 22P04");
        assertThat(copy("format csv, on_error ignore", "1,1,a\n1,1,a\n")).startsWith("! 23505");
    }

    @Test
    void rejectLimit_allowsExactlyThatManyRows() {
        var options = "format csv, on_error ignore, log_verbosity silent, reject_limit ";
        assertThat(copy(options + 3, BAD_ROWS)).startsWith("! 22P02 skipped more than");
        assertThat(copy(options + 4, BAD_ROWS)).isEqualTo("COPY 2");
        assertThat(client.notices).isEmpty();
    }

    @Test
    void theDefaultMarker_countsOnlyUnquotedAndUnescaped() {
        assertThat(copy("format csv, default 'é'", "1,1,é\n2,2,\"é\"\n3,3,\n")).isEqualTo("COPY 3");
        assertThat(copy("default '\\D'", "4\t4\t\\D\n5\t5\t\\\\D\n")).isEqualTo("COPY 2");
        assertThat(rows()).isEqualTo("(1,1,d,1) (2,2,é,2) (3,3,,3) (4,4,d,4) (5,5,\"\\\\D\",5)");
        assertThat(copy("format csv, default 'D'", "D,1,a\n")).startsWith("! 22P04 unexpected");
    }
}
