package dev.mainstay.consensus;

/// A member of the group and its addresses. Each address is `host:port` as other machines see it.
public record Member(
        MemberId id,
        String sqlAddress,
        String grpcAddress,
        String raftAddress,
        String httpAddress) {}
