package dev.mainstay.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ThreadPriorityTest {

    @Test
    void aThreadGetsThePriorityThatNiceWouldGet_andDoesNotPassItOn() throws Exception {
        int allowed = allowedNiceValue();

        var values =
                onNewThread(() -> {
                    ThreadPriority.tryRaise();
                    return List.of(niceValue(), onNewThread(ThreadPriorityTest::niceValue));
                });

        assertThat(values).containsExactly(allowed, Math.max(0, allowed));
    }

    @Test
    void theFirstCompilerAndTheCollector_getThatPriorityToo() throws IOException {
        ThreadPriority.tryRaiseJvm();

        for (var name : List.of("C1 ", "VM Thread")) {
            try (var threads =
                    Files.newDirectoryStream(
                            Path.of("/proc/self/task"),
                            thread -> Files.readString(thread.resolve("comm")).startsWith(name))) {
                assertThat(niceValue(threads.iterator().next()))
                        .as(name)
                        .isEqualTo(allowedNiceValue());
            }
        }
    }

    private static int allowedNiceValue() throws IOException {
        var command = new ProcessBuilder("nice", "-n", "-10", "nice").start();
        var output = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return Integer.parseInt(output.strip());
    }

    private static <T> T onNewThread(Callable<T> work) throws Exception {
        var task = new FutureTask<>(work);
        Thread.ofPlatform().start(task);
        return task.get();
    }

    private static int niceValue() throws IOException {
        return niceValue(Path.of("/proc/thread-self"));
    }

    private static int niceValue(Path thread) throws IOException {
        var stat = Files.readString(thread.resolve("stat"));
        return Integer.parseInt(stat.substring(stat.lastIndexOf(')')).split(" ", -1)[17]);
    }
}
