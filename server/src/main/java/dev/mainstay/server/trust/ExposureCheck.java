package dev.mainstay.server.trust;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.Identity;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Command.PutSetting;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a cluster from being open to other machines by oversight. One that an earlier release made
/// goes on as it was, and is told at each start.
///
/// Users are no substitute for certificates: the ports that nodes have for each other ask for none.
public final class ExposureCheck {

    private static final Logger LOG = LoggerFactory.getLogger(ExposureCheck.class);

    /// A replicated setting, written by the release that began to ask.
    private static final String GUARDED = "security.guarded";

    private static final byte[] YES = {'1'};
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// Whether this start makes the cluster.
    private final boolean isFounder;

    private boolean isSettled;

    private ExposureCheck(boolean isFounder) {
        this.isFounder = isFounder;
    }

    public static ExposureCheck check(NodeConfig config, Identity identity, Store store)
            throws CannotStartException {
        boolean isFounder = identity.isNew() && !identity.founders().isEmpty();
        boolean isGuarded;
        try (var view = store.openReadView()) {
            isGuarded = view.setting(GUARDED) != null;
        }
        if (config.isOpenToAll()) {
            if (isFounder || isGuarded) {
                throw new CannotStartException(config.exposureMessage());
            }
            LOG.warn("{}", config.exposureMessage());
        }
        return new ExposureCheck(isFounder);
    }

    /// To be called now and then, by one thread that may block.
    public void look(Gateway gateway) {
        if (!isFounder || isSettled || !gateway.standing().isLeader()) {
            return;
        }
        try (var view = gateway.store().openReadView()) {
            isSettled = view.setting(GUARDED) != null;
        }
        if (!isSettled) {
            var command = new PutSetting(gateway.newId(), gateway.since(), GUARDED, YES, null);
            gateway.write(command, System.nanoTime() + TIMEOUT_NANOS, _ -> {});
        }
    }
}
