package dev.mainstay.sql.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ForcedCollectionTest {

    @Test
    void withANodesOptions_garbageBetweenLiveObjectsIsFreed_withoutAFullCollection()
            throws Exception {
        var process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "@../../bin/jvm.options",
                                "-XX:TieredStopAtLevel=1",
                                "-Xmx400m",
                                "-XX:MaxNewSize=32m",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Fragmenter.class.getName())
                        .redirectErrorStream(true)
                        .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(output.strip()).isEqualTo("freed: true, full collections: 0");
    }

    /// Makes 120 MB old, and then drops three of every four objects.
    static final class Fragmenter {

        private static final byte[][] BLOCKS = new byte[12_000][10_000];

        private Fragmenter() {}

        @SuppressWarnings("SystemOut")
        public static void main(String[] arguments) {
            System.gc();
            for (int i = 0; i < BLOCKS.length; i++) {
                BLOCKS[i] = BLOCKS[i - i % 4];
            }

            ForcedCollection.run(0);

            boolean isFreed = ForcedCollection.usedBytes() < 90 << 20;
            for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
                if (collector.getName().equals("G1 Old Generation")) {
                    System.out.printf(
                            "freed: %b, full collections: %d%n",
                            isFreed, collector.getCollectionCount());
                }
            }
        }
    }
}
