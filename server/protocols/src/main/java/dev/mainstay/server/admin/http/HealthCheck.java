package dev.mainstay.server.admin.http;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Patroni's health checks, each with all of its paths.
enum HealthCheck {
    PRIMARY("/ /primary /master /leader /read-write"),
    STANDBY_LEADER("/standby-leader /standby_leader"),
    REPLICA("/replica"),
    READ_ONLY("/read-only"),
    SYNCHRONOUS("/sync /synchronous"),
    READ_ONLY_SYNC("/read-only-sync"),
    QUORUM("/quorum"),
    READ_ONLY_QUORUM("/read-only-quorum"),
    ASYNCHRONOUS("/async /asynchronous"),
    HEALTH("/health"),
    LIVENESS("/liveness"),
    READINESS("/readiness");

    static final Map<String, HealthCheck> BY_PATH = byPath();

    private final String paths;

    /// @param paths separated by blanks
    HealthCheck(String paths) {
        this.paths = paths;
    }

    static Optional<HealthCheck> find(String path) {
        return Optional.ofNullable(BY_PATH.get(path));
    }

    private static Map<String, HealthCheck> byPath() {
        var byPath = new HashMap<String, HealthCheck>();
        for (var check : values()) {
            for (var path : check.paths.split(" ", -1)) {
                byPath.put(path, check);
            }
        }
        return byPath;
    }
}
