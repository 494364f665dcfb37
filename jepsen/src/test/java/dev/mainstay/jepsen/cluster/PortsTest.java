package dev.mainstay.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PortsTest {

    /// Nothing listens on the ports of a node that is stopped, or not started yet.
    @Test
    void blocks_doNotOverlap_thoughNothingListensOnThem() throws IOException {
        var ports = new ArrayList<Integer>();
        for (var i = 0; i < 100; i++) {
            var first = Ports.freeBlock(60);
            IntStream.range(first, first + 60).forEach(ports::add);
        }

        assertThat(ports).doesNotHaveDuplicates().allMatch(port -> port >= 12_000 && port < 31_000);
    }
}
