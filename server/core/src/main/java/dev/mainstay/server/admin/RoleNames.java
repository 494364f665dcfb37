package dev.mainstay.server.admin;

import dev.mainstay.consensus.Role;

/// The names of Raft roles for operators, the same as in `mainstay.v1`.
public final class RoleNames {

    private RoleNames() {}

    public static String of(Role role) {
        return switch (role) {
            case LEADER -> "leader";
            case FOLLOWER -> "follower";
            case CANDIDATE -> "candidate";
            case JOINING -> "joining";
            case STOPPED -> "stopped";
        };
    }
}
