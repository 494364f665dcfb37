package dev.mainstay.server.cli.remote;

import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.OperatorKey;
import java.util.Map;

/// How a command logs in to the SQL port of a node on its own machine.
///
/// @param password the node's operator key, which serves as the password of any role
public record OperatorLogin(String host, int port, String password) {

    public static OperatorLogin of(NodeConfig node) throws CommandFailure {
        return new OperatorLogin(localHost(node), node.listen().sqlPort(), key(node));
    }

    /// Returns an address at which this machine reaches the node.
    public static String localHost(NodeConfig node) {
        return switch (node.listen().host()) {
            case "0.0.0.0" -> "127.0.0.1";
            case "::" -> "::1";
            default -> node.listen().host();
        };
    }

    static String key(NodeConfig node) throws CommandFailure {
        return OperatorKey.read(node.directory())
                .orElseThrow(() ->
                        new CommandFailure(
                                node.directory()
                                        + " cannot be read, or its node has never run: use sudo"));
    }

    /// Returns libpq's environment variables for this login.
    public Map<String, String> environment() {
        return Map.of("PGHOST", host, "PGPORT", Integer.toString(port), "PGPASSWORD", password);
    }
}
