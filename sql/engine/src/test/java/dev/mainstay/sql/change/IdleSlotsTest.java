package dev.mainstay.sql.change;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.TextClient;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.SlotLock;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Checks which time counts towards `idle_replication_slot_timeout`.
class IdleSlotsTest {

    private static final long TIMEOUT_SECONDS = 60;

    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newTransactionManager();
    private final MemoryServer server = new MemoryServer(transactions);
    private final TextClient client = new TextClient();
    private final Session session = server.open(client);

    private long nanos;
    private final IdleSlots idleSlots = new IdleSlots(transactions, () -> nanos);

    @BeforeEach
    void createSlots() {
        run("select pg_create_logical_replication_slot('a', 'test_decoding')");
        run("select pg_create_physical_replication_slot('b', true)");
        assertThat(idleAfter(0)).isEmpty();
    }

    @AfterEach
    void close() {
        session.close();
        server.close();
    }

    private void run(String text) {
        assertThat(client.ask(session, text)).doesNotStartWith("!");
    }

    private Set<String> idleAfter(long seconds) {
        nanos += TimeUnit.SECONDS.toNanos(seconds);
        return idleSlots.find(TIMEOUT_SECONDS);
    }

    @Test
    void anUnusedSlot_isLostAfterTheTimeout() {
        assertThat(idleAfter(60)).isEmpty();

        assertThat(new SlotStore(transactions).limit(-1, idleAfter(1))).containsExactly("a", "b");
        assertThat(client.ask(session, "select distinct wal_status from pg_replication_slots"))
                .startsWith("lost\n");
    }

    @Test
    void theView_tellsAnIdleSlotFromOneThatWasTooFarBehind() {
        run("select pg_create_physical_replication_slot('c', true)");
        run("create table t (a int)");

        assertThat(new SlotStore(transactions).limit(0, idleAfter(61))).hasSize(3);

        run("set ha.postgres_version = 18");
        var reasons =
                "select array_agg(invalidation_reason order by slot_name) from"
                        + " pg_replication_slots";
        assertThat(client.ask(session, reasons))
                .startsWith("{idle_timeout,idle_timeout,wal_removed}\n");
    }

    @Test
    void aRefusedCreation_isNoUseOfTheSlotThatHasTheName() {
        assertThat(client.ask(session, "select pg_create_physical_replication_slot('b', true)"))
                .startsWith("! 42710 ");

        assertThat(idleAfter(61)).contains("b");
    }

    @Test
    void aTimeoutOfZero_isNoLimit() {
        assertThat(idleAfter(61)).hasSize(2);

        assertThat(idleSlots.find(0)).isEmpty();
    }

    @Test
    void aPeek_countsAsAUse() {
        run("select count(*) from pg_logical_slot_peek_changes('a', null, null)");

        assertThat(idleAfter(40)).isEmpty();
        assertThat(idleAfter(40)).containsExactly("b");
        assertThat(idleAfter(40)).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void aSlotThatASessionOnAFollowerHolds_isIdleOnlyFromItsRelease() {
        var follower = new MemoryReplica(replica).standby().newTransactionManager();
        try (var lock = SlotLock.tryTake(follower, 7, "a")) {
            assertThat(lock).isNotNull();
            assertThat(idleAfter(100)).containsExactly("b");
            assertThat(idleAfter(100)).containsExactly("b");
        }

        assertThat(idleAfter(1)).containsExactly("b");
        assertThat(idleAfter(60)).containsExactly("b");
        assertThat(idleAfter(1)).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void theTimeInWhichTheNodeDidNotLead_doesNotCount() {
        replica.setStandby(true);
        replica.setStandby(false);

        assertThat(idleAfter(1_000)).isEmpty();
        assertThat(idleAfter(61)).hasSize(2);
    }

    @Test
    void aNewSlot_doesNotInheritTheIdleTimeOfItsName() {
        assertThat(idleAfter(59)).isEmpty();
        run("select pg_drop_replication_slot('b')");
        run("select pg_create_physical_replication_slot('b', true)");

        assertThat(idleAfter(2)).containsExactly("a");
    }
}
