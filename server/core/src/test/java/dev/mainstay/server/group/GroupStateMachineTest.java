package dev.mainstay.server.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.LogHolds;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.statemachine.LeaseListener;
import dev.mainstay.statemachine.command.CommandResult;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.feed.ChangeFeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupStateMachineTest {

    @TempDir Path root;

    private final Faults faults = new Faults();
    private GroupStateMachine machine;

    @BeforeEach
    void open() throws Exception {
        machine =
                new GroupStateMachine(
                        StoreDirectory.create(root, 1),
                        faults.stores(new ChangeFeed(1), LeaseListener.NONE),
                        new Nobody(),
                        Runnable::run,
                        new LogHolds(Duration.ofMinutes(1)));
    }

    @AfterEach
    void close() {
        machine.close();
    }

    @Test
    void aFlush_duringWhichACheckpointIsInstalled_isNoFailure() throws Exception {
        var image = root.resolve("image");
        machine.store().writeCheckpoint(image);
        machine.adopt(image);
        faults.beforeFlush(machine::install);

        machine.flush();

        assertThat(faults.closedStores()).isEqualTo(1);
    }

    @Test
    void aReplacedState_thatCannotBeWrittenAnyMore_isNoFailure() throws Exception {
        var image = root.resolve("image");
        machine.store().writeCheckpoint(image);
        machine.adopt(image);
        faults.failToClose();

        machine.install();

        assertThat(faults.closedStores()).isEqualTo(1);
    }

    @Test
    void aFlush_ofAClosedState_fails() {
        machine.close();

        assertThatThrownBy(machine::flush).isInstanceOf(IllegalStateException.class);
    }

    /// On a full disk the next attempt needs the space of the failed copy.
    @Test
    void anAdoptionThatFails_leavesNoCopyBehind() throws Exception {
        var image = root.resolve("image");
        machine.store().writeCheckpoint(image);
        Files.createDirectory(root.resolve("db.number.new"));

        assertThatThrownBy(() -> machine.adopt(image)).isInstanceOf(IOException.class);

        assertThat(root.resolve("db.2")).doesNotExist();
    }

    /// Waits for nothing.
    private static final class Nobody implements AwaitedTransactions {

        @Override
        public boolean isAwaited(TxnId id) {
            return false;
        }

        @Override
        public void applied(LogPosition at, List<CommandResult> results, List<Runnable> due) {}

        @Override
        public void installed() {}
    }
}
