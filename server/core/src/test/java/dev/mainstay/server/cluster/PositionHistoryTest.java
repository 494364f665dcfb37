package dev.mainstay.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.mvcc.Position;
import org.junit.jupiter.api.Test;

class PositionHistoryTest {

    private final PositionHistory past = new PositionHistory();

    private void reach(long index, long lsn) {
        past.add(new Position(index, 1, 1, lsn, index * 100));
    }

    @Test
    void aMemberBetweenTwoLooks_hasReachedTheFirst_andLacksWhatCameThen() {
        reach(10, 1_000);
        reach(20, 2_000);

        assertThat(past.lsn(15)).isEqualTo(1_000);
        assertThat(past.missingSince(15)).isEqualTo(2_000);
        assertThat(past.lsn(20)).isEqualTo(2_000);
        assertThat(past.missingSince(20)).isNull();
    }

    @Test
    void ofAMemberThatIsAhead_orWasNeverMet_nothingIsKnown() {
        assertThat(past.lsn(5)).isNull();
        reach(10, 1_000);

        assertThat(past.lsn(11)).isNull();
        assertThat(past.lsn(9)).isNull();
    }

    @Test
    void entriesWithoutACommand_makeNoLag() {
        reach(10, 1_000);
        reach(11, 1_000);

        assertThat(past.missingSince(10)).isNull();
    }
}
