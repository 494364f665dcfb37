package dev.mainstay.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BackgroundPacerTest {
    private static boolean yieldsAfterRequests() {
        for (int i = 0; i < 100; i++) {
            BackgroundBudget.OF_PROCESS.noteShortRequest();
        }
        return BackgroundPacer.isYielding();
    }

    @BeforeEach
    void startShortRequests() {
        Await.until("the thread gives way", BackgroundPacerTest::yieldsAfterRequests);
    }

    @Test
    void aLoneSession_doesNotGiveWayToItsEarlierStatements() {
        BackgroundPacer.beginWork();

        assertThat(BackgroundPacer.isYielding()).isFalse();
    }

    @Test
    void theHolderOfAnAwaitedLock_doesNotGiveWay() {
        var before = BackgroundPacer.exemptWhile(() -> true);
        try {
            assertThat(yieldsAfterRequests()).isFalse();
        } finally {
            BackgroundPacer.exemptWhile(before);
        }
    }
}
