package dev.mainstay.server.sql;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.job.Jobs;
import dev.mainstay.server.telemetry.KeyValueLoad;
import dev.mainstay.server.telemetry.Metrics;
import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.session.load.LoadHistory;
import dev.mainstay.sql.session.load.LoadMeter;
import dev.mainstay.sql.session.monitor.LoadViews;
import java.nio.file.Path;
import java.time.Duration;

/// The jobs that fill this node's [LoadHistory].
///
/// @param directory the data directory
record LoadRecorder(
        LoadHistory history, Gateway gateway, Cluster cluster, KeyValueLoad keys, Path directory) {

    void addJobs(Jobs jobs, String self) {
        history.open(self, directory.resolve("load"));
        jobs.everywhere("sample load", this::sample).every(Duration.ofMillis(500));
        jobs.everywhere("copy load of others", () -> copy(self)).every(Duration.ofSeconds(2));
    }

    private void sample() {
        var processor = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
        history.sample(
                new LoadMeter.Resources(
                        processor.toNanos(),
                        Metrics.residentBytes(),
                        directory.toFile().getUsableSpace()),
                new LoadMeter.KeyValueTotals(
                        keys.keyRequests(), keys.leaseRequests(), keys.watchEvents()));
    }

    private void copy(String self) {
        for (var member : gateway.membership().members()) {
            if (!member.id().name().equals(self)) {
                LoadViews.copy(history, cluster, member.id().name());
            }
        }
    }
}
