package dev.mainstay.sql.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.script.Server;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.statemachine.storage.MemoryByteStore;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Runs common idioms at two sizes, and checks that their work grows in proportion. The work is
/// counted in rows read from the store and in bytes allocated, never in time.
///
/// In the files of the folder `idioms`, `==` and a title begin an idiom, and `:n` is its size. A
/// line that begins with `given` is not counted. A line that begins with `each` runs for every `:i`
/// from 1 to the size, and `<item>` is a list with an item for every `:i`.
class IdiomScalingTest {
    private static final int GROWTH = 4;

    /// Leaves room for a logarithm and for arrays that double. Quadratic work grows 16 times.
    private static final int WORK_GROWTH_MAX = 6;

    private static final Pattern LIST = Pattern.compile("<([^<>]*:i[^<>]*)>");

    private record Work(long rows, long bytes) {}

    @TestFactory
    Stream<DynamicTest> loopsOverValues_areLinear() throws IOException {
        return idioms("values.txt", 700);
    }

    @TestFactory
    @Tag("long")
    @Tag("release")
    Stream<DynamicTest> statements_areLinear() throws IOException {
        return idioms("statements.txt", 500);
    }

    @Test
    void quadraticWork_isNoticed() {
        var scans =
                List.of(
                        "given create table t as select generate_series(1, :n) v",
                        "each select sum(v) from t");
        assertThatThrownBy(() -> assertLinear(scans, 40)).hasMessageContaining("rows read");
        var strings =
                List.of("select max(repeat('x', 100 * g)) is null from generate_series(1, :n) g");
        assertThatThrownBy(() -> assertLinear(strings, 200))
                .hasMessageContaining("bytes allocated");
    }

    private static Stream<DynamicTest> idioms(String file, int size) throws IOException {
        var text = Files.readString(Path.of("src/test/resources/dev/mainstay/sql/idioms", file));
        var wanted = Pattern.compile(System.getProperty("idiom", "")).asPredicate();
        return Pattern.compile("\n== ")
                .splitAsStream(text)
                .skip(1)
                .map(idiom -> idiom.lines().toList())
                .filter(lines -> wanted.test(lines.getFirst()))
                .map(lines ->
                        DynamicTest.dynamicTest(
                                lines.getFirst(),
                                () -> assertLinear(lines.subList(1, lines.size()), size)));
    }

    private static void assertLinear(List<String> lines, int size) {
        // The first run loads classes, whose allocations would hide the growth.
        var _ = run(lines, 10);
        var small = run(lines, size);
        var large = run(lines, GROWTH * size);
        assertThat(large.rows)
                .as("rows read by %s", lines)
                .isLessThanOrEqualTo(WORK_GROWTH_MAX * small.rows);
        assertThat(large.bytes)
                .as("bytes allocated by %s", lines)
                .isLessThanOrEqualTo(WORK_GROWTH_MAX * small.bytes);
    }

    private static Work run(List<String> lines, int size) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        var store = new MemoryByteStore();
        try (var server = new MemoryServer(new MemoryReplica(store).newTransactionManager());
                var session = server.connect()) {
            ask(session, "set max_parallel_workers_per_gather = 0");
            long rows = 0;
            long bytes = 0;
            for (var line : lines) {
                var statements = expand(line, size);
                long rowsBefore = store.reads();
                long bytesBefore = threads.getCurrentThreadAllocatedBytes();
                statements.forEach(sql -> ask(session, sql));
                if (!line.startsWith("given ")) {
                    rows += store.reads() - rowsBefore;
                    bytes += threads.getCurrentThreadAllocatedBytes() - bytesBefore;
                }
            }
            return new Work(rows, bytes);
        }
    }

    private static List<String> expand(String line, int size) {
        var sql =
                line.replaceFirst("^(given|each) ", "").replaceAll(":n\\b", Integer.toString(size));
        return line.startsWith("each ")
                ? numbered(sql, size)
                : List.of(
                        LIST.matcher(sql)
                                .replaceAll(
                                        item -> String.join(", ", numbered(item.group(1), size))));
    }

    private static List<String> numbered(String text, int size) {
        return IntStream.rangeClosed(1, size)
                .mapToObj(i -> text.replace(":i", Integer.toString(i)))
                .toList();
    }

    private static void ask(Server.Connection session, String sql) {
        var answer = session.ask(sql);
        if (answer.startsWith("! ") || answer.contains("\n! ")) {
            throw new AssertionError(answer + " in " + sql);
        }
    }
}
