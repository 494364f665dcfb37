package dev.mainstay.server.cli;

import dev.mainstay.server.cli.local.ClusterFolder;
import dev.mainstay.server.cli.remote.ConnectionOptions;
import dev.mainstay.server.cli.remote.RemoteAdmin;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.support.Deadline;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options that name the cluster of a `mainstay site` command, and the calls to its nodes.
final class SiteTarget {

    private static final Duration ROLE_WAIT = Duration.ofSeconds(90);
    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration POLL_MAX = Duration.ofSeconds(1);

    /// A pause is this many times as long as the round of questions before it.
    private static final int PAUSE_PER_ROUND = 4;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "The folder of a cluster on this machine.")
    private @Nullable Path directory;

    @Option(
            names = "--endpoints",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "gRPC addresses of the cluster's nodes. The first that answers is used.")
    private List<String> endpoints = List.of();

    @Mixin private ConnectionOptions access = new ConnectionOptions();

    /// Connects anew for each call, because a node gets a new operator key when its role changes.
    private interface Connector {
        RemoteAdmin connect() throws CommandFailure;
    }

    private List<Connector> nodes() throws CommandFailure, BadConfig {
        var addresses = access.endpoints(endpoints);
        if ((directory == null) == addresses.isEmpty()) {
            throw new CommandFailure(
                    "name the cluster with one of --dir, --config and --endpoints");
        }
        if (directory == null) {
            return addresses.stream()
                    .<Connector>map(address -> () -> new RemoteAdmin(address, access))
                    .toList();
        }
        return new ClusterFolder(directory.toAbsolutePath().normalize())
                .nodes(null).stream().<Connector>map(node -> node::admin).toList();
    }

    /// Calls a method on the first node that answers.
    Map<String, String> call(String method, Map<String, String> request)
            throws CommandFailure, BadConfig {
        var failures = new ArrayList<String>();
        for (var node : nodes()) {
            try {
                var _ = status(node);
            } catch (CommandFailure e) {
                failures.add(e.getMessage());
                continue;
            }
            try (var remote = node.connect()) {
                return remote.sites(method, request);
            }
        }
        throw new CommandFailure("no node answers: " + String.join("; ", failures));
    }

    private static Map<String, String> status(Connector node) throws CommandFailure {
        try (var remote = node.connect()) {
            return remote.sites("Status", Map.of());
        }
    }

    static boolean is(Map<String, String> fields, String flag) {
        return "true".equals(fields.get(flag));
    }

    /// Waits until the nodes serve in a role, and returns the status of one.
    Map<String, String> awaitRole(String role)
            throws CommandFailure, BadConfig, InterruptedException {
        var status = await(now -> role.equals(now.get("role")) && is(now, "is_live"), ROLE_WAIT);
        if (status == null) {
            throw new CommandFailure(
                    "the cluster is no working %s after %d s. Its nodes go on trying: start those that are down, and see their journals"
                            .formatted(role, ROLE_WAIT.toSeconds()));
        }
        return status;
    }

    /// Waits until every node that answers has a status, and returns the status of one; null after
    /// the timeout. The time for copying data does not count.
    @Nullable Map<String, String> await(Predicate<Map<String, String>> isReached, Duration timeout)
            throws CommandFailure, BadConfig, InterruptedException {
        var nodes = nodes();
        // A node that has answered and is silent now is restarting in its new role.
        var awaited = new HashSet<Connector>();
        var deadline = Deadline.in(timeout);
        while (true) {
            long began = System.nanoTime();
            Map<String, String> reached = null;
            for (var node : nodes) {
                var status = statusOrNone(node);
                if (is(status, "is_copying")) {
                    deadline = Deadline.in(timeout);
                }
                if (!status.isEmpty() && isReached.test(status)) {
                    reached = reached == null ? status : reached;
                    awaited.remove(node);
                } else if (!status.isEmpty()) {
                    awaited.add(node);
                }
            }
            if ((reached != null && awaited.isEmpty()) || deadline.hasPassed()) {
                return reached;
            }
            // Each question needs a TLS handshake, which slows a busy node's restart down.
            long pause = PAUSE_PER_ROUND * (System.nanoTime() - began);
            TimeUnit.NANOSECONDS.sleep(Math.clamp(pause, POLL.toNanos(), POLL_MAX.toNanos()));
        }
    }

    private static Map<String, String> statusOrNone(Connector node) {
        try {
            return status(node);
        } catch (CommandFailure _) {
            return Map.of();
        }
    }
}
