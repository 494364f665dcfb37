package dev.mainstay.server.config;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import java.security.SecureRandom;

/// Creates members from configurations, generates their unique numbers, and writes addresses.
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
}
