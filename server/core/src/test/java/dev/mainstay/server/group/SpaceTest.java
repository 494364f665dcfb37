package dev.mainstay.server.group;

import static dev.mainstay.server.group.ThreeMembers.clientOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.consensus.ProposalFailure.Reason;
import dev.mainstay.server.gateway.Members;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.KvCompare;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Retention, and what happens to writes when the disk is full.
class SpaceTest {

    @TempDir Path root;

    @Test
    void onANearlyFullDisk_putsAreRefused_andDeletionsAndCompactionsGoOn() throws Exception {
        var free = new AtomicLong(Long.MAX_VALUE);
        try (var members =
                ThreeMembers.started(
                        root,
                        LiveMember.Fittings.USUAL,
                        options -> options.freeBytes(free::get, 1_000))) {
            var leader = members.awaitLeader();
            long revision = clientOf(leader).put("key", "value");
            clientOf(leader).grant(7, 60);
            free.set(999);
            for (var member : members.running()) {
                Await.until("noticed", () -> member.gateway().isDiskFull());
            }
            assertThat(leader.gateway().members().collectReports(Duration.ofSeconds(10)))
                    .hasSize(3)
                    .allMatch(Members.MemberReport::isDiskFull);

            for (var member : members.running()) {
                var client = clientOf(member);
                var gateway = member.gateway();
                assertThat(client.write(client.newPut("key", "more")))
                        .isEqualTo(
                                new Outcome.NotApplied(
                                        new ProposalFailure.Refused(Reason.DISK_FULL, null)));
                var delete = Client.delete(gateway.newId(), gateway.since(), "key");
                assertThat(client.apply(delete).verdict()).isNotInstanceOf(Verdict.Failed.class);
            }
            var client = clientOf(members.running().getFirst());
            long since = leader.gateway().since();
            client.apply(new Command.Compact(leader.gateway().newId(), since, revision));
            client.apply(new Command.RevokeLease(leader.gateway().newId(), since, 7));
            assertThat(client.get("key")).isNull();

            free.set(1_000);
            Await.until(
                    "taken again",
                    () -> client.write(client.newPut("key", "again")) instanceof Outcome.Applied);
        }
    }

    @Test
    void aFollowersFullDisk_leavesNoRoomForDroppedRows() throws Exception {
        var full = new AtomicReference<>(root.resolve("no member"));
        try (var members =
                ThreeMembers.started(
                        root,
                        LiveMember.Fittings.USUAL,
                        options ->
                                options.freeBytesOf(
                                        path -> path.startsWith(full.get()) ? 999 : Long.MAX_VALUE,
                                        1_000))) {
            var leader = members.awaitLeader();
            assertThat(leader.gateway().limitDroppedRows(1).bytes()).isPositive();

            var follower =
                    members.running().stream().filter(m -> m != leader).findFirst().orElseThrow();
            full.set(members.node(follower).directory());

            Await.until("no room", () -> leader.gateway().limitDroppedRows(1).bytes() == 0);
            assertThat(leader.gateway().isDiskFull()).isFalse();
        }
    }

    @Test
    void belowHalfOfTheReserve_aLockExpires_andALeaseWithMuchOnItWaits() throws Exception {
        var free = new AtomicLong(Long.MAX_VALUE);
        try (var members =
                ThreeMembers.started(
                        root,
                        LiveMember.Fittings.USUAL,
                        options -> options.freeBytes(free::get, 1_000))) {
            var leader = members.awaitLeader();
            var client = clientOf(leader);
            var gateway = leader.gateway();
            // The lease with the large value expires first.
            client.grant(1, 3);
            client.grant(2, 3);
            client.apply(
                    Client.put(gateway.newId(), gateway.since(), "large", "v".repeat(2_000), 1));
            client.apply(Client.put(gateway.newId(), gateway.since(), "lock", "", 2));
            free.set(200);
            Await.until(
                    "noticed",
                    () -> {
                        var _ = client.keepAlive(1);
                        var _ = client.keepAlive(2);
                        return members.running().stream().allMatch(m -> m.gateway().isDiskFull());
                    });
            assertThat(client.get("lock")).isNotNull();

            Await.until("the lock is free", () -> client.getLocal("lock") == null);
            assertThat(client.get("large")).isNotNull();

            free.set(500);
            Await.until("the other one ends", () -> client.getLocal("large") == null);
        }
    }

    @Test
    void theLeaderForgetsOldOutcomes_andAllMembersRefuseWhatIsOlder() throws Exception {
        var few = LiveMember.Fittings.keeping(Duration.ofHours(1), 10);
        try (var members = ThreeMembers.started(root, few, options -> options)) {
            var leader = members.awaitLeader();
            long first = clientOf(leader).put("key", "0");
            long last = first;
            for (int i = 1; i <= 20; i++) {
                last = clientOf(leader).put("key", "" + i);
            }
            long floor = last - 10;

            for (var member : members.running()) {
                Await.until("the floor is there", () -> outcomeFloor(member) == floor);
                var old = Client.put(Client.newId(), first, "key", "old");
                assertThat(clientOf(member).apply(old).verdict())
                        .isEqualTo(new Verdict.Expired(floor));
            }
        }
    }

    @Test
    void outcomes_areForgotten_whereNoKeyChangesAnyMore() throws Exception {
        var brief = LiveMember.Fittings.keeping(Duration.ofSeconds(1), 1_000_000);
        try (var members = ThreeMembers.started(root, brief, options -> options)) {
            var leader = members.awaitLeader();
            long last = clientOf(leader).put("lock", "taken");
            var put = new KvOp.Put(Client.key("lock"), new byte[100_000], 0, false, false, false);
            var isFree =
                    new KvCompare(
                            KeyRange.only(Client.key("lock")),
                            KvCompare.Target.VERSION,
                            KvCompare.Result.EQUAL,
                            0,
                            new byte[0]);
            Await.until(
                    "a revision is made",
                    () -> {
                        var id = Client.newId();
                        var attempt =
                                new Command.KvTxn(
                                        id, last, List.of(isFree), List.of(put), List.of());
                        var verdict = clientOf(leader).apply(attempt).verdict();
                        assertThat(verdict).isInstanceOf(Verdict.Done.class);
                        return ((Verdict.Done) verdict).revision() > last;
                    });

            for (var member : members.running()) {
                Await.until("they are below the floor", () -> outcomeFloor(member) > last);
                assertThat(clientOf(member).getLocal("lock")).isEqualTo("taken");
            }
        }
    }

    private static long outcomeFloor(LiveMember member) {
        try (var view = member.store().openReadView()) {
            return view.outcomeFloor();
        }
    }

    @Test
    void aCompaction_isAFloorOnAllMembers_andOutlivesTheLeader() throws Exception {
        try (var members = ThreeMembers.started(root)) {
            var leader = members.awaitLeader();
            clientOf(leader).put("key", "old");
            long revision = clientOf(leader).put("key", "new");
            clientOf(leader)
                    .apply(
                            new Command.Compact(
                                    leader.gateway().newId(), leader.gateway().since(), revision));

            members.stop(leader);
            var next = members.awaitLeaderOtherThan(leader);
            clientOf(next).put("key", "newest");

            for (var member : members.running()) {
                assertThat(clientOf(member).get("key")).isEqualTo("newest");
                try (var view = member.store().openReadView()) {
                    assertThat(view.kvFloor()).isEqualTo(revision);
                    assertThat(
                                    Client.text(
                                            Objects.requireNonNull(
                                                    view.get(Client.key("key"), revision))))
                            .isEqualTo("new");
                }
            }
        }
    }
}
