package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.support.Await;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class BacklogTest {

    private final AtomicLong applied = new AtomicLong(-1);
    private final AtomicLong committed = new AtomicLong(-1);
    private final Backlog backlog = new Backlog(applied::get, committed::get);

    /// Returns a request with one entry that fills half of the backlog.
    private static AppendEntriesRequestProto half(long index) {
        var data = ByteString.copyFrom(new byte[(int) (Backlog.BYTES_MAX / 2)]);
        return AppendEntriesRequestProto.newBuilder()
                .addEntries(
                        LogEntryProto.newBuilder()
                                .setIndex(index)
                                .setStateMachineLogEntry(
                                        StateMachineLogEntryProto.newBuilder().setLogData(data)))
                .build();
    }

    @Test
    void whatCannotBeAppliedYet_isTakenLater() throws Exception {
        assertThat(backlog.admit(half(0))).isCompleted();
        assertThat(backlog.admit(half(1))).isCompleted();

        var third = backlog.admit(half(2));
        assertThat(third).isNotDone();
        applied.set(0);

        Await.until("there is room", third::isDone);
    }

    @Test
    void whatIsReplaced_takesNoRoom() {
        assertThat(backlog.admit(half(5))).isCompleted();
        assertThat(backlog.admit(half(6))).isCompleted();

        assertThat(backlog.admit(half(5))).isCompleted();
    }

    /// The waiting entry may be the one that lets the earlier entries commit.
    @Test
    void whatIsNotCommitted_letsNobodyWaitForEver() throws Exception {
        assertThat(backlog.admit(half(0))).isCompleted();
        assertThat(backlog.admit(half(1))).isCompleted();

        Await.until("it is taken all the same", backlog.admit(half(2))::isDone);
    }

    /// Entries must not fill the memory while the state machine applies nothing.
    @Test
    void whatIsCommittedAndNotApplied_keepsTheRestOut() throws Exception {
        assertThat(backlog.admit(half(0))).isCompleted();
        assertThat(backlog.admit(half(1))).isCompleted();
        committed.set(1);

        var third = backlog.admit(half(2));

        Await.until("it is refused", third::isCompletedExceptionally);
        applied.set(0);
        assertThat(backlog.admit(half(2))).isCompleted();
    }
}
