package dev.mainstay.server.admin.http;

import dev.mainstay.consensus.Role;

/// The names of Raft roles for operators, the same as in `mainstay.v1`.
final class RoleNames {

    private RoleNames() {}

    static String of(Role role) {
        return switch (role) {
            case LEADER -> "leader";
            case FOLLOWER -> "follower";
            case CANDIDATE -> "candidate";
            case JOINING -> "joining";
            case STOPPED -> "stopped";
        };
    }
}
