package dev.mainstay.consensus;

import java.net.InetSocketAddress;

/// A member of the group and its addresses. Each address is `host:port` as other machines see it.
public record Member(
        MemberId id,
        String sqlAddress,
        String grpcAddress,
        String raftAddress,
        String httpAddress) {

    /// Parses and resolves `host:port`, where an IPv6 address is in brackets.
    public static InetSocketAddress socketAddress(String address) {
        int colon = address.lastIndexOf(':');
        var host = address.substring(0, Math.max(0, colon)).replace("[", "").replace("]", "");
        return new InetSocketAddress(host, Integer.parseInt(address.substring(colon + 1)));
    }
}
