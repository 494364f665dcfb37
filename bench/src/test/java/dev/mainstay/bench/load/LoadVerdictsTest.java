package dev.mainstay.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.KeyValue;
import dev.mainstay.jepsen.cluster.Capacity.Verdict;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

/// Plants wrong results in the checks of the kill loops and the soak.
class LoadVerdictsTest {

    private final AtomicBoolean stop = new AtomicBoolean();

    @Test
    void aPutThatIsLostDoubledOrChanged_isFound() {
        var writer = new Writer(0, new OneWrite(), new Failover(), stop, 0);
        writer.run();
        var put =
                KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8(writer.key(0)))
                        .setValue(ByteString.copyFromUtf8(writer.value(0)))
                        .setVersion(1)
                        .build();

        assertThat(isClean(writer, put)).isTrue();
        assertThat(isClean(writer)).isFalse();
        assertThat(isClean(writer, put.toBuilder().setVersion(2).build())).isFalse();
        assertThat(isClean(writer, put.toBuilder().clearValue().build())).isFalse();
    }

    @Test
    void aRowThatIsLostOrWasNeverSent_isFound() {
        var writer = new SqlWriter.Psql(0, "", stop);
        writer.count = 2;
        writer.acknowledged.set(0);

        assertThat(writer.countWrongRows(BitSet.valueOf(new long[] {0b011}))).isZero();
        assertThat(writer.countWrongRows(BitSet.valueOf(new long[] {0b010}))).isOne();
        assertThat(writer.countWrongRows(BitSet.valueOf(new long[] {0b101}))).isOne();
    }

    @Test
    void readsThatAreStaleInventedOrAbsent_areFound() {
        var readers = new SqlReaders(stop, new Interruption.Lives(3));
        readers.judge(SqlReaders.Mode.STRICT, 0, 1, 0);
        readers.judge(SqlReaders.Mode.LOCAL, 0, 0, 1);
        readers.judge(SqlReaders.Mode.LOCAL, 999, 0, 0);

        assertThat(readers.wrong()).hasSize(3);
        assertThat(readers.haveAllSeenWrites(3)).isFalse();
    }

    @Test
    void aReadThatFindsNoLeader_isALongWait_andAnyOtherErrorIsWrong() {
        var readers = new SqlReaders(stop, new Interruption.Lives(3));

        readers.failed(SqlReaders.Mode.STRICT, "57P03 planted");
        readers.failed(SqlReaders.Mode.STRICT, "XX000 planted");

        assertThat(readers.late()).isOne();
        assertThat(readers.wrong()).containsOnlyKeys("STRICT failed: XX000 planted");
    }

    @Test
    void aSlowMachine_excusesACallThatTimesOut_butNoOtherErrorAndNoHang() {
        var timeout = "etcdserver: request timed out";

        assertThat(afterFailedCall(60, timeout, false)).isEqualTo(Verdict.FAIL);
        assertThat(afterFailedCall(59, timeout, false)).isEqualTo(Verdict.NOT_JUDGED);
        assertThat(afterFailedCall(59, timeout, true)).isEqualTo(Verdict.FAIL);
        assertThat(afterFailedCall(59, "planted", false)).isEqualTo(Verdict.FAIL);
    }

    private static Verdict afterFailedCall(int capacity, String error, boolean isHung) {
        var arguments = new String[] {"--capacity", Integer.toString(capacity)};
        var callers = new Callers(new Options(arguments, Callers.OPTIONS));
        callers.succeeded();
        callers.failed(error, isHung);
        return callers.verdict();
    }

    @Test
    void aFailover_explainsNoInternalError() {
        assertThat(SqlKillLoop.isExpected("25006 read-only", false)).isTrue();
        assertThat(SqlKillLoop.isExpected("25006 read-only", true)).isFalse();
        assertThat(SqlKillLoop.isExpected("XX000 planted", false)).isFalse();
    }

    @Test
    void aSlowMedian_fails_althoughNoPauseIsTooLong() {
        var limits =
                new Options(new String[0], Map.of("median-millis", "1000", "p99-millis", "3000"));
        var pauses = new Histogram(3);
        pauses.recordValueWithCount(600, 5);
        pauses.recordValue(2500);
        assertThat(SqlKillLoop.isWithinLimits(pauses, limits)).isTrue();

        pauses.recordValueWithCount(2500, 9);
        assertThat(SqlKillLoop.isWithinLimits(pauses, limits)).isFalse();
    }

    @Test
    void anAsynchronousCommit_isNotLostBeforeOneThatSurvives() {
        var rows = List.of(new AsyncWriter.Row(1, 10, 20), new AsyncWriter.Row(2, 30, 40));

        assertThat(AsyncKillLoop.hasHole(rows, Set.of(1L))).isFalse();
        assertThat(AsyncKillLoop.hasHole(rows, Set.of(2L))).isTrue();
    }

    @Test
    void aSoakWhoseWatchesGetNoEvents_fails() {
        assertThat(new MixedLoad.Counts(Map.of("put", 9000L, "watch", 60L), Map.of()).isClean())
                .isFalse();
    }

    @Test
    void aClientThatDies_isCounted() throws InterruptedException {
        var failures = new ClientFailures();

        Thread.ofVirtual()
                .uncaughtExceptionHandler(failures)
                .start(() -> {
                    throw new IllegalStateException("planted");
                })
                .join();

        assertThat(failures.isEmpty()).isFalse();
    }

    private static boolean isClean(Writer writer, KeyValue... stored) {
        return WriteAudit.of(
                        List.of(writer),
                        prefix -> prefix.equals(writer.prefix()) ? List.of(stored) : List.of())
                .isClean();
    }

    /// Acknowledges a put, and stops its writer.
    private final class OneWrite implements Writes {
        @Override
        public Answer put(String key, String value) {
            stop.set(true);
            return Answer.ACKNOWLEDGED;
        }

        @Override
        public Answer increment(String key) {
            return Answer.REFUSED;
        }

        @Override
        public void close() {}
    }
}
