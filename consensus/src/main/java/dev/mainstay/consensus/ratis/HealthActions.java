package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LogOperationException;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out the actions that [HealthMonitor] requests. Thread-safe. Each call returns at once,
/// because slow actions run on a worker.
final class HealthActions {

    private static final Logger LOG = LoggerFactory.getLogger(HealthActions.class);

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

    /// Purges the log as far as the durable state covers it.
    ///
    /// @param mayWrite whether there is space to flush the state first
    void shortenLog(boolean mayWrite) {
        if (mayWrite) {
            checkpoints.start();
        } else {
            workers.execute(checkpoints::purge);
        }
    }

    /// Sets how much space compactions may use temporarily.
    void setCompactionSpace(long bytes) {
        plan.machine().setCompactionSpace(bytes);
    }

    /// Gives up leadership, if this member leads, without choosing a successor.
    void stepDown(String why) {
        workers.execute(() -> tryToStepDown(why));
    }

    void failed(String reason) {
        host.failed(reason, null);
    }

    private void tryToStepDown(String why) {
        var server = host.current();
        if (server == null || !server.division().getInfo().isLeader()) {
            return;
        }
        var self = plan.identity().member();
        try {
            changes.stepDown(server);
            LOG.warn("{} gave leadership up: {}", self, why);
        } catch (LogOperationException e) {
            LOG.warn("{} could not give leadership up ({}): {}", self, why, e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
