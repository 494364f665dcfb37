package dev.mainstay.statemachine;

import static dev.mainstay.statemachine.TestGroup.bytes;
import static dev.mainstay.statemachine.TestGroup.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.apply.Fence;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.mvcc.Position;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FenceTest {

    private final TestGroup group = new TestGroup();

    @BeforeEach
    void fence() {
        var _ = group.kv(put("k", "before"));
        var _ = group.apply(new PutSetting(group.id(), 1, Fence.SETTING, bytes("7"), null));
    }

    @AfterEach
    void close() {
        group.close();
    }

    private PutSetting lift(long since, String expected) {
        return new PutSetting(group.id(), since, Fence.SETTING, null, bytes(expected));
    }

    @Test
    void underAFence_onlyTheIndexMoves() {
        var position = group.store().position();
        var digest = group.store().digest();

        var results =
                group.applyEntry(
                        group.txn(put("k", "after")),
                        new PutSetting(group.id(), 1, "other", null, null),
                        new PutSetting(group.id(), 1, Fence.SETTING, bytes("8"), null),
                        lift(1, "8"),
                        lift(-1, "7"),
                        lift(99, "7"));

        assertThat(results)
                .hasSize(6)
                .allMatch(result -> result.verdict() instanceof Verdict.Postponed);
        assertThat(group.store().position())
                .isEqualTo(
                        new Position(
                                position.index() + 1,
                                position.term(),
                                position.revision(),
                                position.lsn(),
                                position.micros()));
        assertThat(group.store().digest())
                .usingRecursiveComparison()
                .ignoringFields("index")
                .isEqualTo(digest);
    }

    @Test
    void aPostponedCommand_commits_onceTheFenceIsLifted() {
        var write = group.txn(put("k", "after"));
        assertThat(group.verdict(write)).isInstanceOf(Verdict.Postponed.class);
        assertThat(group.verdict(lift(1, "7"))).isInstanceOf(Verdict.Done.class);
        assertThat(group.verdict(write)).isInstanceOf(Verdict.Committed.class);
    }
}
