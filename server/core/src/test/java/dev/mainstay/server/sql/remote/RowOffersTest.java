package dev.mainstay.server.sql.remote;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.sql.remote.LinkProtocol.Op;
import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.script.Server.Connection;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.support.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Early lock release over a lock stream. The holder adds 100 to a row, and the tests decide what
/// becomes of its commit. `EarlyLockReleaseTest` has the rules for statements.
class RowOffersTest {
    private static final String ADD_100 = "begin; update hot set n = n + 100 where id = 1";
    private static final String DOUBLE = "begin; update hot set n = n * 2 where id = 1";
    private static final String UPDATED = "BEGIN\nUPDATE 1\n";

    private final LinkedNodes nodes = new LinkedNodes();
    private final MemoryServer leader = MemoryServer.over(nodes.leader).node(1).start();
    private final MemoryServer follower = MemoryServer.over(nodes.follower).node(2).start();
    private final List<Connection> connections = new ArrayList<>();
    private final Connection local = connect(leader);
    private final Connection holder = connect(follower);
    private final Connection next = connect(follower);

    /// Holds the holder's commit back on its way to the log.
    private final CompletableFuture<Boolean> mayCommit = new CompletableFuture<>();

    private Connection connect(MemoryServer node) {
        var connection = node.connect();
        connection.ask("set ha.route = leader");
        connections.add(connection);
        return connection;
    }

    @BeforeEach
    void createTable() {
        local.ask(
                "create table hot (id int primary key, n int); insert into hot values (1, 1), (2,"
                        + " 1)");
        nodes.startRenewals();
    }

    @AfterEach
    void close() throws InterruptedException {
        mayCommit.complete(true);
        connections.forEach(Connection::close);
        follower.close();
        leader.close();
        nodes.close();
    }

    private static CompletableFuture<String> start(Connection session, String sql) {
        return CompletableFuture.supplyAsync(
                () -> session.ask(sql), work -> Thread.ofPlatform().daemon().start(work));
    }

    private static CompletableFuture<String> blocked(Connection session, String sql) {
        var answer = start(session, sql);
        Await.until(() -> answer.isDone() || session.isBlocked());
        assertThat(answer).isNotDone();
        return answer;
    }

    private CompletableFuture<String> queueCommit(Connection session, MemoryReplica node) {
        var queued = new CompletableFuture<Boolean>();
        node.beforeNextCommit(() -> {
            queued.complete(true);
            if (!mayCommit.join()) {
                throw new SqlException(SqlState.DISK_FULL, "not in the log");
            }
        });
        var answer = start(session, "commit");
        queued.join();
        return answer;
    }

    private CompletableFuture<String> queueCommit() {
        assertThat(holder.ask(ADD_100)).isEqualTo(UPDATED);
        return queueCommit(holder, nodes.second);
    }

    private static void assertTakesOffer(Connection session, String sql) {
        var answer = start(session, sql);
        Await.until(() -> answer.isDone() || session.isBlocked());
        assertThat(answer).isCompletedWithValue(UPDATED);
    }

    private void assertBothCommit(CompletableFuture<String> held) {
        var second = start(next, "commit");
        mayCommit.complete(true);
        assertThat(List.of(held.join(), second.join())).containsOnly("COMMIT\n");
        assertThat(value()).isEqualTo("202");
    }

    private String value() {
        var answer = local.ask("select n from hot where id = 1 for update nowait");
        return answer.lines().findFirst().orElseThrow();
    }

    @Test
    void offer_isSentOnlyWhenAnotherSessionAsksForTheRow() {
        var held = queueCommit();
        assertThat(next.ask("update hot set n = 0 where id = 2")).isEqualTo("UPDATE 1\n");
        assertThat(nodes.network.sent).doesNotContain(Op.OFFER, Op.TAKE_EARLY);

        assertTakesOffer(next, DOUBLE);

        assertBothCommit(held);
        assertThat(nodes.network.sent).containsOnlyOnce(Op.OFFER);
    }

    @Test
    void waiter_getsItsPredecessor_althoughTheReplyComesOnANewConnection() {
        holder.ask(ADD_100);
        var answer = blocked(next, DOUBLE);
        nodes.network.losesResponses = true;
        var held = queueCommit(holder, nodes.second);
        Await.until(() -> !next.isBlocked());

        nodes.network.losesResponses = false;
        nodes.resetConnection();

        assertThat(answer.join()).isEqualTo(UPDATED);
        assertBothCommit(held);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void chain_keepsItsRow_inTheNextTerm(boolean isLedByItsNode) {
        var held = queueCommit();
        assertTakesOffer(next, DOUBLE);

        synchronized (nodes.link) {
            nodes.first.setStandby(isLedByItsNode);
            nodes.second.setStandby(!isLedByItsNode);
            nodes.link.followLeader();
        }

        assertThat(value()).startsWith("! 55P03");
        assertBothCommit(held);
    }

    @Test
    void chain_commitsNothing_whenItsNodeHasLostItsLocks() {
        var held = queueCommit();
        assertTakesOffer(next, DOUBLE);

        nodes.link.close();
        assertThat(local.ask("select n from hot where id = 1 for update")).startsWith("1\n");
        mayCommit.complete(true);

        assertThat(List.of(held.join(), next.ask("commit"))).allMatch(a -> a.startsWith("! 40001"));
        assertThat(value()).isEqualTo("1");
    }

    @Test
    void offerThatTheLeaderHas_isDeclined_afterAFailedCommand() {
        holder.ask(ADD_100 + "; update hot set n = 0 where id = 2");
        var held = queueCommit(holder, nodes.second);
        var third = connect(follower);
        assertTakesOffer(third, "begin; update hot set n = 5 where id = 2");
        nodes.second.beforeNextCommit(() -> {
            throw new SqlException(SqlState.DISK_FULL, "not in the log");
        });
        assertThat(third.ask("commit")).startsWith("! 53100");

        var answer = blocked(next, DOUBLE + "; commit");
        mayCommit.complete(false);

        assertThat(held.join()).startsWith("! 53100");
        assertThat(answer.join()).endsWith("COMMIT\n");
        assertThat(value()).isEqualTo("2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sessionOfAnotherNode_takesNoOffer_andIsNotOvertaken(boolean isHeldOnLeader) {
        var first = isHeldOnLeader ? local : holder;
        first.ask(ADD_100);
        var held = queueCommit(first, isHeldOnLeader ? nodes.first : nodes.second);

        var second = blocked(isHeldOnLeader ? holder : local, DOUBLE + "; commit");
        var third = blocked(next, ADD_100 + "; commit");
        mayCommit.complete(true);

        assertThat(List.of(held, second, third)).allMatch(a -> a.join().endsWith("COMMIT\n"));
        assertThat(value()).isEqualTo("302");
    }

    @Test
    void cancelledRequest_leavesTheOfferToTheNextOne() {
        holder.ask(ADD_100);
        var third = connect(follower);
        var pid = third.ask("select pg_backend_pid()").lines().findFirst().orElseThrow();
        var cancelled = blocked(third, DOUBLE);
        next.ask("select pg_cancel_backend(%s)".formatted(pid));
        assertThat(cancelled.join()).contains("! 57014");

        var held = queueCommit(holder, nodes.second);

        assertTakesOffer(next, DOUBLE);
        assertBothCommit(held);
    }
}
