package dev.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeRunnerTest {

    @TempDir private Path folder;

    @Test
    void aThreadThatReadsTheClosedStore_doesNotEndTheRestartedNode() throws Exception {
        var node = InProcessNode.configure(folder, "n0");
        var closed = InProcessNode.found(node).getFirst();
        closed.close();
        var lateRead = catchThrowable(() -> closed.gateway().store().openReadView().close());

        try (var runner = node.run()) {
            assertThat(runner.isLeftOver(lateRead)).isFalse();
            runner.restart();

            assertThat(runner.isLeftOver(lateRead)).isTrue();
            assertThat(runner.isLeftOver(new IllegalStateException("a bug"))).isFalse();
        }
    }
}
