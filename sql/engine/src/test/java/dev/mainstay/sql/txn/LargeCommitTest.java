package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import java.util.ArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Transactions that commit as intents, as clients see them.
class LargeCommitTest {
    private static final String UPDATE_ALL = "update t set v = v + 1";
    private static final String SUMMARY = "select count(*), min(v), max(v) from t";

    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newTransactionManager();
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final TextClient otherClient = new TextClient();
    private final Session session = server.open(client);
    private final Session other = server.open(otherClient);

    /// 400 rows of 6 kB take five parts.
    @BeforeEach
    void fill() {
        ask("create table t (id int primary key, v int, pad text); create index on t (v)");
        ask("create table side (id int primary key)");
        ask("insert into t select i, 0, repeat('x', 6000) from generate_series(1, 400) i");
        replica.fold(Integer.MAX_VALUE);
    }

    @AfterEach
    void close() {
        session.close();
        other.close();
        server.close();
    }

    private String ask(String sql) {
        return client.ask(session, sql).replaceAll("SELECT \\d+\n", "").strip();
    }

    private String askOther(String sql) {
        return otherClient.ask(other, sql).replaceAll("SELECT \\d+\n", "").strip();
    }

    @Test
    void readersAndTheChangeFeed_seeAllOrNothing_howeverFarTheFoldHasCome() {
        var begin = ask("select ha.snapshot_lsn()");
        var seen = new ArrayList<String>();
        replica.setAfterPart(() -> seen.add(askOther(SUMMARY)));

        ask("begin; delete from t where id > 390; " + UPDATE_ALL + "; commit");

        assertThat(seen).hasSizeGreaterThan(1).containsOnly("400|0|0");
        assertThat(replica.intentSets()).hasSize(1);
        for (int keys : new int[] {0, 200, 500, 9_000}) {
            replica.fold(keys);
            assertThat(askOther(SUMMARY)).isEqualTo("390|1|1");
            assertThat(askOther("select id from t order by id desc limit 1")).isEqualTo("390");
            assertThat(askOther("select count(*) from t where v = 0")).isEqualTo("0");
            assertThat(
                            askOther(
                                    """
                                    select operation, old_values[2], new_values[2], count(*),
                                        count(distinct lsn) from ha.changes('%s')
                                    where operation is not null group by 1, 2, 3 order by 1
                                    """
                                            .formatted(begin)))
                    .isEqualTo("DELETE|0||10|1\nUPDATE|0|1|390|1");
        }
        assertThat(replica.intentSets()).isEmpty();
    }

    @Test
    void aStatementThatLocksManyRows_seesWhatOthersCommitAheadOfIt() {
        ask(
                "begin; declare c cursor for select id, v from t order by id for update; move 200"
                        + " in c");

        askOther("update t set v = 7 where id = 202; delete from t where id = 203");

        assertThat(ask("fetch 3 from c")).startsWith("201|0\n202|7\n204|0");
    }

    @Test
    void aSerializableTransaction_failsOnlyIfItHasReadTheTable() {
        askOther("begin isolation level serializable; select count(*) from side");
        ask(UPDATE_ALL);
        assertThat(askOther("insert into side values (1); commit")).endsWith("COMMIT");

        askOther("begin isolation level serializable; select count(*) from t");
        ask(UPDATE_ALL);
        assertThat(askOther("insert into side values (2); commit")).contains("40001");
    }

    @Test
    void aChangeOfWhatWasRead_duringStaging_abortsTheLargeTransaction() {
        ask("insert into side values (1)");
        ask("begin isolation level serializable; select from side where id = 1; " + UPDATE_ALL);
        replica.setAfterPart(() -> askOther("delete from side"));

        assertThat(ask("commit")).contains("40001");

        assertThat(ask(SUMMARY)).isEqualTo("400|0|0");
        assertThat(replica.intentSets()).isEmpty();
    }

    @Test
    void aNewTerm_duringStaging_isSurvived() {
        replica.setAfterPart(() -> {
            replica.setAfterPart(() -> {});
            replica.setStandby(false);
        });

        assertThat(ask(UPDATE_ALL)).isEqualTo("UPDATE 400");

        assertThat(ask(SUMMARY)).isEqualTo("400|1|1");
    }

    @Test
    void anIdempotencyKey_worksAtAnySize() {
        var keyed = "set local ha.idempotency_key = 'k'; " + UPDATE_ALL;
        assertThat(ask(keyed)).doesNotContain("! ");
        assertThat(ask(keyed)).contains("! 23505 ");

        assertThat(ask(SUMMARY)).isEqualTo("400|1|1");
    }
}
