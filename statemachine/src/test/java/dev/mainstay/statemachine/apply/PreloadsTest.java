package dev.mainstay.statemachine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class PreloadsTest {
    private static final TxnId ID = new TxnId(0, 1);

    @Test
    void deletedAndSmallRowsArePreloaded_butNoLargeRow() {
        var writes =
                List.<Write>of(
                        new Write.Delete(row(1)),
                        new Write.Put(row(2), new byte[10]),
                        new Write.Put(row(3), new byte[60_000]));

        assertThat(preloads(commit(writes))).containsExactly(row(1), row(2));
    }

    @Test
    void aLargeCommit_andAnyOtherCommand_preloadNothing() {
        var writes =
                List.<Write>of(new Write.Delete(row(1)), new Write.Put(row(2), new byte[70_000]));

        assertThat(preloads(commit(writes))).isEmpty();
        assertThat(preloads(new Command.VoidTxn(ID, 0))).isEmpty();
    }

    private static Key row(int number) {
        return Key.copyOf(Keyspace.TABLE, (byte) number);
    }

    private static Command commit(List<Write> writes) {
        return new Command.Commit(ID, 0, 0, writes, List.of(), List.of());
    }

    private static List<Key> preloads(Command command) {
        return Preloads.of(ByteBuffer.wrap(CommandCodec.encode(command)));
    }
}
