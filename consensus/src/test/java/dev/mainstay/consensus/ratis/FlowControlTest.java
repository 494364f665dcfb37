package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.CountingMachine;
import dev.mainstay.consensus.Entry;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.WaitingEntries;
import dev.mainstay.support.Await;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FlowControlTest {

    private static final long MILLI = 1_000_000;

    private long millis;
    private long committed;
    private final FlowControl flow = new FlowControl(() -> millis * MILLI);

    private void report(String name, long backlogMillis, long entryMillis) {
        long match = committed;
        flow.record(
                new MemberId(name, 1),
                new ApplyReport(backlogMillis, entryMillis * MILLI),
                match,
                () -> match);
    }

    /// The leader could append an entry each millisecond.
    @ParameterizedTest
    @ValueSource(longs = {2, 20, 200})
    void theBacklog_staysBelowASecond_andTheFollowerStaysBusy(long entryMillis) {
        long backlog = 0;
        long appendedAt = 0;
        for (; millis < 20_000; millis++) {
            backlog = Math.max(0, backlog - 1);
            if ((millis - appendedAt) * MILLI >= flow.intervalNanos(committed)) {
                committed++;
                report("slow", backlog, entryMillis);
                backlog += entryMillis;
                appendedAt = millis;
                assertThat(backlog).isLessThan(1_000);
            }
        }
        assertThat(committed * entryMillis).isGreaterThan(19_000);
    }

    @Test
    void aSlowFollower_slowsNobody_whileAnotherOneHasTheLogAndKeepsUp() {
        for (; millis < 5_000; millis += 100) {
            committed++;
            report("slow", 30_000, 10);
            report("fast", 0, 0);
            assertThat(flow.intervalNanos(committed)).isZero();
        }
        long interval = 0;
        for (; millis < 6_000; millis += 100) {
            committed++;
            report("slow", 30_000, 10);
            interval = flow.intervalNanos(committed);
        }
        assertThat(interval).isGreaterThan(10 * MILLI);
    }

    @Test
    void entriesThatWereCommittedAfterAReport_countForTheBacklog() {
        report("late", 0, 200);

        assertThat(flow.intervalNanos(committed + 1)).isZero();
        assertThat(flow.intervalNanos(committed + 3)).isEqualTo(200 * MILLI);
    }

    @Test
    void writersGoOn_howeverLongTheBacklogIs() {
        report("restarted", 600_000, 1);
        assertThat(flow.intervalNanos(committed)).isLessThan(10 * MILLI);

        report("restarted", 600_000, 60_000);
        assertThat(flow.intervalNanos(committed)).isEqualTo(1_000 * MILLI);
    }

    private static final class SlowMachine extends CountingMachine {

        /// Written by the test.
        volatile Duration delay = Duration.ZERO;

        /// Written by the apply thread.
        volatile boolean hasSeenWaitingEntry;

        SlowMachine(Path directory) throws IOException {
            super(directory);
        }

        @Override
        public void prefetch(WaitingEntries waiting) {
            var commands = waiting.commandsAt(applied().index().value() + 2);
            if (commands != null && !commands.isEmpty()) {
                hasSeenWaitingEntry = true;
            }
        }

        @Override
        @SuppressWarnings("UnsynchronizedOverridesSynchronized") // the test counts meanwhile
        public void apply(Entry entry) {
            var _ = Deadline.in(delay).awaitUninterruptibly(delay, () -> false);
            super.apply(entry);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeader_keepsToThePaceOfItsSlowFollowers(boolean isOneSilent, @TempDir Path root)
            throws Exception {
        try (var group =
                LocalGroup.started(root, 3, options -> options.machines(SlowMachine::new))) {
            var leader = group.awaitLeader();
            long term = leader.log().status().term();
            var slow =
                    group.followersOf(leader).stream()
                            .map(node -> (SlowMachine) node.machine())
                            .toList();
            slow.forEach(machine -> machine.delay = Duration.ofMillis(200));
            for (int i = 0; i < 3; i++) {
                leader.commit("measured " + i);
            }
            Await.until(
                    "they know their pace",
                    () -> slow.stream().allMatch(machine -> machine.count() == 3));
            // The responses to this entry tell the leader that pace.
            leader.commit("reported");
            Await.until(
                    "they have no backlog",
                    () -> slow.stream().allMatch(machine -> machine.has("reported")));
            if (isOneSilent) {
                group.firewall().cut(leader.id(), group.followersOf(leader).getFirst().id());
            }

            for (int i = 0; i < 16; i++) {
                var command = "command " + i;
                var lost = leader.propose(command);
                assertThat(
                                Deadline.in(Duration.ofMinutes(1))
                                        .awaitRoundTrip(() -> leader.machine().has(command)))
                        .isTrue();
                assertThat(lost).isNotDone();
            }

            // The last entry, and those of a second before it, may still wait.
            assertThat(slow).anyMatch(machine -> machine.has("command 9"));
            assertThat(slow).anyMatch(machine -> machine.hasSeenWaitingEntry);
            assertThat(leader.log().status().term()).isEqualTo(term);
            slow.forEach(machine -> machine.delay = Duration.ZERO);
        }
    }
}
