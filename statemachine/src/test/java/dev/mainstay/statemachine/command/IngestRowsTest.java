package dev.mainstay.statemachine.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class IngestRowsTest {

    /// The lengths at which a varint grows by a byte, and those just below.
    private static final int[] LENGTHS = {2, 127, 128, 16_383, 16_384, 2_097_151, 2_097_152};

    @Test
    void keys_and_values_of_any_length_come_back_from_the_log() {
        var builder = new IngestRows.Builder();
        var written = IntStream.of(LENGTHS).mapToObj(IngestRowsTest::key).toList();
        written.forEach(key -> builder.add(key, key));
        var run = builder.take();
        var sink = new ByteSink(256);
        run.encode(sink);

        var decoded = IngestRows.decode(new ByteSource(sink.toByteArray()));

        var keys = new ArrayList<byte[]>();
        decoded.forEach((key, value) -> {
            assertThat(Arrays.equals(key, value)).isTrue();
            keys.add(key);
        });
        assertThat(Arrays.deepEquals(keys.toArray(), written.toArray())).isTrue();
        assertThat(decoded.range()).isEqualTo(run.range());
        builder.add(key(2), new byte[0]);
        assertThat(decoded).isEqualTo(run).isNotEqualTo(builder.take());
    }

    @Test
    void a_run_has_ascending_keys_of_tables_and_is_not_empty() {
        var builder = new IngestRows.Builder();
        assertThatThrownBy(builder::take).isInstanceOf(AssertionError.class);
        assertThatThrownBy(() -> builder.add(new byte[] {1}, key(2)))
                .isInstanceOf(AssertionError.class);
        builder.add(key(3), key(2));
        assertThatThrownBy(() -> builder.add(key(2), key(2))).isInstanceOf(AssertionError.class);
    }

    private static byte[] key(int length) {
        var key = new byte[length];
        Arrays.fill(key, Keyspace.TABLE);
        return key;
    }
}
