package dev.mainstay.server.trust;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.Identity;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Refuses to start a node that would be open to other machines by accident. A cluster that an
/// earlier release created still starts, with a warning each time.
///
/// Passwords cannot replace certificates, because the ports between nodes do not ask for them.
public final class ExposureCheck {

    private static final Logger LOG = LoggerFactory.getLogger(ExposureCheck.class);

    /// The replicated setting that marks a cluster created by a release with this check.
    private static final String GUARDED = "security.guarded";

    private static final byte[] YES = {'1'};
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// Whether this start creates the cluster.
    private final boolean isFounder;

    private boolean isSettled;

    private ExposureCheck(boolean isFounder) {
        this.isFounder = isFounder;
    }

    public static ExposureCheck check(NodeConfig config, Identity identity, Store store)
            throws CannotStartException {
        boolean isFounder = identity.isNew() && !identity.founders().isEmpty();
        var check = new ExposureCheck(isFounder);
        check.recheck(config, store);
        if (config.isOpenToAll()) {
            LOG.warn("{}", config.exposureMessage());
        }
        return check;
    }

    /// Repeats the check after the replay, because the last flush may be older than the marker.
    public void recheck(NodeConfig config, Store store) throws CannotStartException {
        try (var view = store.openReadView()) {
            if (config.isOpenToAll() && (isFounder || view.setting(GUARDED) != null)) {
                throw new CannotStartException(config.exposureMessage());
            }
        }
    }

    /// Writes the marker of a new cluster. Called periodically by one thread, which may block.
    public void markCluster(Gateway gateway) {
        if (!isFounder || isSettled || !gateway.status().isLeader()) {
            return;
        }
        try (var view = gateway.store().openReadView()) {
            isSettled = view.setting(GUARDED) != null;
        }
        if (!isSettled) {
            var command = new PutSetting(gateway.newId(), gateway.since(), GUARDED, YES, null);
            gateway.write(command, Deadline.in(TIMEOUT), _ -> {});
        }
    }
}
