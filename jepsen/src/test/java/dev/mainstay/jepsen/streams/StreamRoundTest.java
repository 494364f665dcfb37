package dev.mainstay.jepsen.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.compat.SqlClient.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Plants wrong answers in the comparison of decoded streams.
class StreamRoundTest {

    private static final String INSERT = "table public.t: INSERT: id[integer]:1";
    private static final String DELETE = "table public.t: DELETE: id[integer]:1";

    @Test
    void aChangeThatIsWrongMissingRepeatedOrMoved_givesAnotherStream() {
        assertThat(
                        List.of(
                                stream(INSERT, DELETE),
                                stream(INSERT + "000", DELETE),
                                stream(INSERT),
                                stream(INSERT, INSERT, DELETE),
                                stream(DELETE, INSERT)))
                .doesNotHaveDuplicates();
    }

    @Test
    void aFailureOfTheServer_isNotExcusedByAnErrorOfPostgres() {
        var pending = error("55006", "it has pending trigger events");

        assertThat(StreamRound.agree(error("23505", ""), error("XX000", ""))).isFalse();
        assertThat(StreamRound.agree(pending, error("XX000", ""))).isFalse();
        assertThat(StreamRound.agree(pending, done("ALTER TABLE"))).isTrue();
    }

    @Test
    void anotherCountOfRows_isADifference() {
        assertThat(StreamRound.agree(done("UPDATE 2"), done("UPDATE 1"))).isFalse();
    }

    private static List<String> stream(String... changes) {
        var lines = new ArrayList<>(List.of("BEGIN"));
        lines.addAll(List.of(changes));
        lines.addAll(List.of("message: transactional: 1 prefix: end, content:ordered", "COMMIT"));
        return StreamRound.comparable(lines);
    }

    private static Answer error(String state, String message) {
        return new Answer(List.of(), List.of(), "", Map.of('C', state, 'M', message), List.of());
    }

    private static Answer done(String tag) {
        return new Answer(List.of(), List.of(), tag, Map.of(), List.of());
    }
}
