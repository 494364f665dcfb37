package dev.mainstay.statemachine;

import static dev.mainstay.statemachine.TestGroup.bytes;
import static dev.mainstay.statemachine.TestGroup.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.apply.Fence;
import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Command.Fork;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.Command.RaiseHistoryFloor;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.mvcc.Forks;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The gap that a fork leaves in the LSNs and the revisions.
class ForkTest {
    private static final long NOW = 1_800_000_000_000_000L;

    private final TestGroup group = new TestGroup();

    @AfterEach
    void close() {
        group.close();
    }

    private Fork fork(byte @Nullable [] fence) {
        return new Fork(group.id(), group.revision(), NOW, fence);
    }

    private Forks.Gap lastGap() {
        return group.store().forks().gaps().getLast();
    }

    @Test
    void theHistoryOnBothSides_staysReadable() {
        group.kv(put("a", "1"));
        var before = group.store().position();
        group.apply(fork(null));
        var after = group.store().position();
        group.kv(put("a", "2"));

        assertThat(lastGap())
                .isEqualTo(new Forks.Gap(before.lsn(), 2, after.lsn(), after.revision()));
        try (var view = group.store().openReadView()) {
            assertThat(TestGroup.text(view, "a", 2)).isEqualTo("1");
            assertThat(TestGroup.text(view, "a", after.revision() + 1)).isEqualTo("2");
            assertThat(view.history().revisionAt(before.lsn())).isEqualTo(2);
            assertThat(view.history().revisionAtTime(before.micros(), 1)).isEqualTo(2);
            assertThat(view.history().lsnOf(after.revision())).isEqualTo(after.lsn());
        }
    }

    @Test
    void aTransaction_cannotReadARevisionInTheGap() {
        group.kv(put("a", "1"));
        group.apply(fork(null));
        var lost =
                new KvOp.Range(
                        TestGroup.prefix("a"),
                        3,
                        0,
                        KvOp.SortTarget.KEY,
                        KvOp.SortOrder.NONE,
                        false,
                        false,
                        0,
                        0,
                        0,
                        0);

        var result = group.kv(lost);

        assertThat(result.verdict())
                .isEqualTo(new Verdict.Failed(Verdict.Failure.COMPACTED, group.revision()));
    }

    @Test
    void aCommitInTheSameEntry_isNotInTheGap() {
        group.applyEntry(group.txn(put("a", "1")), fork(null));

        try (var view = group.store().openReadView()) {
            assertThat(lastGap().revision()).isEqualTo(2);
            assertThat(lastGap().lsn()).isEqualTo(view.history().lsnOf(2));
        }
    }

    @Test
    void aFloorInTheGap_endsTheHistoryAtTheFork_andTheRecentBoundGoesOn() {
        group.kv(put("a", "1"));
        group.apply(fork(null));
        var size = ByteBuffer.allocate(Long.BYTES).putLong(70L << 20).array();
        List<Write> large = List.of(new Write.Put(Keyspace.COMMIT_SIZE, size));
        group.apply(new Commit(group.id(), group.revision(), 0, large, List.of(), List.of()));
        group.apply(new RaiseHistoryFloor(group.id(), group.revision(), 1_000));

        assertThat(group.store().recentBound()).isEqualTo(group.revision());
        try (var view = group.store().openReadView()) {
            assertThat(view.history().begin()).isEqualTo(lastGap().lsn());
        }
    }

    @Test
    void counts_leaveTheGapsOut() {
        for (int i = 0; i < 2; i++) {
            group.kv(put("a", "1"));
            group.apply(fork(null));
        }
        var forks = group.store().forks();

        assertThat(forks.count(group.revision())).isEqualTo(5);
        assertThat(forks.revisionAt(5)).isEqualTo(group.revision());
        assertThat(forks.revisionAt(4)).isEqualTo(lastGap().revision());
        assertThat(forks.revisionAt(2)).isEqualTo(2);
        assertThat(forks.bytesBetween(0, group.store().position().lsn())).isBetween(1L, 1_000L);
    }

    @Test
    void aLaterRestoreOfOneBackup_hasThePositionsOfTheEarlierOneInItsGap() {
        var origin = Forks.Gap.after(500, 7, NOW - 5_000_000);
        for (var backup : List.of(new Forks.Gap(0, 0, 500, 7), origin)) {
            var first = Forks.Gap.after(backup.endLsn(), backup.endRevision(), NOW);
            var second = Forks.Gap.after(backup.endLsn(), backup.endRevision(), NOW + 10_000_000);
            var forks = new Forks(List.of(second));

            assertThat(forks.atLsn(first.endLsn() + (100 << 20))).isEqualTo(second);
            assertThat(forks.atRevision(first.endRevision() + 5_000)).isEqualTo(second);
        }
    }

    @Test
    void aFork_liftsOnlyTheFenceThatItNames() {
        assertThat(group.verdict(fork(bytes("gone")))).isInstanceOf(Verdict.Failed.class);
        group.apply(new PutSetting(group.id(), 1, Fence.SETTING, bytes("mine"), null));

        assertThat(group.verdict(fork(bytes("other")))).isInstanceOf(Verdict.Postponed.class);
        assertThat(group.verdict(fork(bytes("mine")))).isInstanceOf(Verdict.Committed.class);
        assertThat(group.kv(put("a", "1")).verdict()).isInstanceOf(Verdict.Committed.class);
    }
}
