package dev.mainstay.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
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
    void theHolderOfAnAwaitedLock_andItsWorkers_doNotGiveWay() {
        var before = BackgroundPacer.exemptWhile(() -> true);
        try {
            assertThat(yieldsAfterRequests()).isFalse();
            Runnable worker =
                    () -> {
                        long began = System.nanoTime();
                        Await.until(() ->
                                yieldsAfterRequests()
                                        || BackgroundBudget.OF_PROCESS.hasRequestAfter(began));
                        assertThat(yieldsAfterRequests()).isFalse();
                    };
            CompletableFuture.runAsync(BackgroundPacer.forWorker(worker)).join();
        } finally {
            BackgroundPacer.exemptWhile(before);
        }
    }
}
