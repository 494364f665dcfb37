package dev.mainstay.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GuardCheckerTest {

    @Test
    void aReadOfAFailedMark_isFound() {
        var history =
                new TimedHistory()
                        .ok(0, "mark", 1, 2, 1)
                        .ok(1, "peek", 3, 4, 1)
                        .failed(0, "mark", 5, 8, 2)
                        .ok(1, "peek", 6, 7, 2);

        assertThat(history.anomalies(new GuardChecker()))
                .extracting(Anomaly::name)
                .containsExactly("dirty-read");
    }

    @Test
    void aRepeatedNumber_andAChangedCount_areFoundInCommittedTransactions() {
        var history =
                new TimedHistory()
                        .ok(0, "increment", 1, 2, 7)
                        .failed(1, "increment", 1, 2, 7)
                        .ok(0, "count", 3, 4, 2, 2);
        assertThat(history.anomalies(new GuardChecker())).isEmpty();

        assertThat(
                        history.ok(1, "increment", 5, 6, 7)
                                .ok(0, "count", 7, 8, 2, 3)
                                .anomalies(new GuardChecker()))
                .extracting(Anomaly::name)
                .containsExactly("lost-update", "write-under-lock");
    }

    @Test
    void aChangedNumberUnderARowLock_isFound() {
        var history = new TimedHistory().ok(0, "reread", 1, 2, 7, 7).ok(0, "reread", 3, 4, 7, 8);

        assertThat(history.anomalies(new GuardChecker()))
                .extracting(Anomaly::name)
                .containsExactly("write-under-lock");
    }
}
