package dev.mainstay.jepsen.protocol;

import static dev.mainstay.jepsen.protocol.Message.SYNC;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProtocolComparisonTest {

    @Test
    void aPlantedWrongAnswer_isFound_andShrunkToItsMessage() throws IOException {
        var wrong = new Message('D', "Pp\0");
        var comparison =
                new ProtocolComparison(
                        sent -> sent,
                        sent -> sent.stream().map(one -> one.equals(wrong) ? SYNC : one).toList());
        assertThat(comparison.run(1, 20))
                .isNotEmpty()
                .allMatch(finding -> finding.contains(": [D(Pp~)]\n"));
        assertThat(new ProtocolComparison(sent -> sent, sent -> sent).run(1, 20)).isEmpty();
    }

    @Test
    void silence_isAFinding_evenOnBothSides() throws IOException {
        ProtocolComparison.Server silent = _ -> List.of(Conversation.SILENCE);
        assertThat(new ProtocolComparison(silent, silent).run(1, 1)).hasSize(1);
    }

    @Test
    void anError_isComparedBySeverityStateAndText() {
        assertThat(new Message('E', "SERROR\0VERROR\0C22021\0Mbad\0Fmbutils.c\0\0").comparable())
                .hasToString("E(SERROR~C22021~Mbad~~)");
    }
}
