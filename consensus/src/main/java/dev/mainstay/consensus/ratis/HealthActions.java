package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LogOperationException;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out the actions that [HealthMonitor] requests. Thread-safe; slow actions run on a
/// worker.
final class HealthActions implements HealthMonitor.Actions {

    private static final Logger LOG = LoggerFactory.getLogger(HealthActions.class);

    private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(5);

    private final RatisServer.Plan plan;
    private final MemberEvents.Host host;
    private final GroupChanges changes;
    private final Checkpoints checkpoints;
    private final Executor workers;

    HealthActions(
            RatisServer.Plan plan,
            MemberEvents.Host host,
            GroupChanges changes,
            Checkpoints checkpoints,
            Executor workers) {
        this.plan = plan;
        this.host = host;
        this.changes = changes;
        this.checkpoints = checkpoints;
        this.workers = workers;
    }

    @Override
    public void handOver(String why) {
        workers.execute(
                () -> tryTo(why, server -> changes.handOverForSpace(server, HAND_OVER_TIMEOUT)));
    }

    @Override
    public void shortenLog(boolean mayWrite) {
        if (mayWrite) {
            checkpoints.start();
        } else {
            workers.execute(checkpoints::purge);
        }
    }

    @Override
    public void setCompactionSpace(long bytes) {
        plan.machine().setCompactionSpace(bytes);
    }

    @Override
    public void stepDown(String why) {
        workers.execute(() -> tryTo(why, changes::stepDown));
    }

    @Override
    public void failed(String reason) {
        host.failed(reason, null);
    }

    private void tryTo(String why, Step step) {
        var server = host.current();
        if (server == null || !server.division().getInfo().isLeader()) {
            return;
        }
        var self = plan.identity().member();
        try {
            step.take(server);
            LOG.warn("{} gave leadership up: {}", self, why);
        } catch (LogOperationException e) {
            LOG.warn("{} could not give leadership up ({}): {}", self, why, e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private interface Step {

        void take(RatisServer server) throws LogOperationException, InterruptedException;
    }
}
