package dev.mainstay.server.sql;

import dev.mainstay.server.job.Jobs;
import dev.mainstay.sql.session.Sessions;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/// The job that samples what the running statements wait for.
final class WaitSampler {

    /// A sample that comes later than this says little about the time before it.
    private static final double WEIGHT_MILLIS_MAX = 1_000;

    private final Sessions sessions;
    private long lastNanos = System.nanoTime();

    WaitSampler(Sessions sessions) {
        this.sessions = sessions;
    }

    void addJob(Jobs jobs) {
        jobs.everywhere("sample waits", this::sample).every(this::pause);
    }

    /// The pause varies, so that the samples do not keep step with a periodic client.
    private Duration pause() {
        return Duration.ofMillis(
                sessions.tracksStatements() ? ThreadLocalRandom.current().nextInt(50, 150) : 1_000);
    }

    private void sample() {
        long now = System.nanoTime();
        sessions.sampleWaits(Math.min((now - lastNanos) / 1e6, WEIGHT_MILLIS_MAX));
        lastNanos = now;
    }
}
