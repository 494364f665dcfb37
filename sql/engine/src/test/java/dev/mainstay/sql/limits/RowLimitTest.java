package dev.mainstay.sql.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.statement.BoundArguments;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.PgType;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A statement that writes runs to its end, also when Execute asks for a single row.
public class RowLimitTest {

    private static final String TRANSFER =
            """
            with debit as (update account set balance = balance - 1 where id > 1 returning id),
                credit as (update account set balance = balance + 2 where id = 1)
            select id from debit\
            """;

    private final TextClient client = new TextClient();
    private final MemoryServer server;
    private final Session session;

    public RowLimitTest() {
        var transactions = MemoryReplica.standalone();
        server = new MemoryServer(transactions);
        session = server.open(client);
        ask(
                """
                create table account (id int primary key, balance int);
                insert into account values (1, 10), (2, 10), (3, 10);
                create table entry (account int references account)\
                """);
    }

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private String ask(String sql) {
        return client.ask(session, sql);
    }

    private void executeForOneRow(String sql) {
        session.parse("", sql, List.of());
        session.bind("portal", "", new NoArguments(), new short[0]);
        session.execute("portal", 1);
    }

    private String balances() {
        return ask("select array_agg(balance order by id) from account");
    }

    @Test
    void allCtesAreWritten_whenThePortalIsLeftSuspended() {
        executeForOneRow(TRANSFER);
        session.sync();
        assertThat(balances()).startsWith("{12,9,9}");
    }

    @Test
    void theNextStatement_seesAllWrites_andThePortalKeepsItsRows() {
        ask("begin");
        executeForOneRow(TRANSFER);
        assertThat(balances()).startsWith("{12,9,9}");
        ask("delete from account");
        assertThat(ask("fetch all from portal")).isEqualTo("3\nFETCH 1\n");
    }

    @Test
    void aResultAboveWorkMem_isKeptWhole() {
        ask("begin; set local work_mem = 64");
        executeForOneRow("insert into account select generate_series(11, 5010) returning id");
        assertThat(ask("move all in portal")).isEqualTo("MOVE 4999\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "insert into entry values (1), (9) returning account",
                "with i as (insert into entry values (1), (9) returning account) table i",
                "with i as (insert into entry values (9)) select id from account",
                "execute orphan"
            })
    void foreignKeysAreChecked_beforeTheFirstRow(String sql) {
        ask("prepare orphan as with i as (insert into entry values (9)) table account");
        assertThatThrownBy(() -> executeForOneRow(sql))
                .isInstanceOf(SqlException.class)
                .hasMessageContaining("violates foreign key constraint");
    }

    public record NoArguments() implements BoundArguments {

        @Override
        public int count() {
            return 0;
        }

        @Override
        public Object read(int index, PgType type, Formats formats) {
            throw new AssertionError("no parameter " + index);
        }
    }
}
