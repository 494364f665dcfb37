package dev.mainstay.server.trust;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.server.security.Audit;
import dev.mainstay.server.security.CertificateAuthority;
import dev.mainstay.server.security.RevokedFolder;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replicates the revocations of the cluster's own authority: each file in a member's
/// [RevokedFolder] becomes a replicated setting, and each such setting a file.
public final class SharedRevocations {

    private static final Logger LOG = LoggerFactory.getLogger(SharedRevocations.class);

    private static final String PREFIX = "security.revoked.";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Path directory;
    private final RevokedFolder folder;
    private final Gateway gateway;

    /// The errors that were already logged.
    private final Set<String> loggedErrors = new HashSet<>();

    public SharedRevocations(Path directory, Gateway gateway) {
        this.directory = directory;
        this.folder = CertificateAuthority.open(directory).revoked();
        this.gateway = gateway;
    }

    /// Copies new revocations in both directions. Called periodically by a thread that may block.
    public synchronized void sync() {
        if (!CertificateAuthority.isIn(directory)) {
            return;
        }
        try {
            var here = new HashSet<>(folder.names());
            for (var list : shared().entrySet()) {
                if (!here.remove(list.getKey())) {
                    folder.write(list.getKey(), list.getValue());
                }
            }
            here.forEach(this::share);
        } catch (IOException e) {
            logOnce(e);
        }
    }

    private Map<String, byte[]> shared() {
        var lists = new HashMap<String, byte[]>();
        try (var view = gateway.store().openReadView()) {
            for (var setting : view.settings(PREFIX)) {
                lists.put(setting.name().substring(PREFIX.length()), setting.value());
            }
        }
        return lists;
    }

    private void share(String name) {
        try {
            var list = folder.read(name);
            var command =
                    new PutSetting(gateway.newId(), gateway.since(), PREFIX + name, list, null);
            gateway.write(
                    command,
                    Deadline.in(TIMEOUT),
                    outcome -> {
                        if (outcome instanceof Outcome.Applied) {
                            Audit.change(null, "this node's folder", "Revoke " + name);
                        }
                    });
        } catch (IOException e) {
            logOnce(e);
        }
    }

    private void logOnce(IOException error) {
        if (loggedErrors.add(error.toString())) {
            LOG.warn("revoked certificates are not passed on: {}", error.toString());
        }
    }
}
