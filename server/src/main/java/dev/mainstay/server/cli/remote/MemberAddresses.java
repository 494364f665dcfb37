package dev.mainstay.server.cli.remote;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.NodeConfig;
import java.security.SecureRandom;

/// Creates members from configurations, generates their unique numbers, and parses addresses.
public final class MemberAddresses {

    private static final SecureRandom RANDOM = new SecureRandom();

    private MemberAddresses() {}

    public static long newNumber() {
        long number = RANDOM.nextLong();
        return number == 0 ? newNumber() : number;
    }

    public static Member newMember(NodeConfig config) {
        return member(new MemberId(config.name(), newNumber()), config);
    }

    public static Member member(MemberId id, NodeConfig config) {
        var at = config.advertise();
        return new Member(
                id,
                join(at.host(), at.sqlPort()),
                join(at.host(), at.grpcPort()),
                join(at.host(), at.raftPort()),
                join(at.host(), at.httpPort()));
    }

    public static String join(String host, int port) {
        return host.contains(":") ? "[" + host + "]:" + port : host + ":" + port;
    }

    /// Returns whether a `host:port` looks like a loopback address, without resolving it.
    public static boolean isLoopback(String address) {
        return address.startsWith("127.")
                || address.startsWith("localhost:")
                || address.startsWith("[::1]:");
    }

    /// Returns the `host:port` of an endpoint, which etcd's users may write as a URL.
    public static String endpoint(String text) throws CommandFailure {
        var address = text.replaceFirst("^https?://", "").replaceFirst("/$", "");
        if (!address.matches("[^/\\s]+:[0-9]{1,5}")
                || Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)) > 65_535) {
            throw new CommandFailure("not host:port: " + text);
        }
        return address;
    }
}
