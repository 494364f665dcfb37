package dev.mainstay.client.jdbc;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Level;
import java.util.logging.Logger;

/// What has become of a connection that has left its node.
enum Recovery {
    MOVED("a connection has moved between two transactions"),
    REPLAYED("an interrupted transaction was replayed"),
    COMMITTED("a transaction whose answer was lost had been committed"),
    FAILED("an interrupted transaction has failed");

    static final Logger LOG = Logger.getLogger(Recovery.class.getPackageName());

    private static final Map<Recovery, Long> COUNTS = new ConcurrentHashMap<>();

    private final String description;

    Recovery(String description) {
        this.description = description;
    }

    void count(String detail) {
        COUNTS.merge(this, 1L, Long::sum);
        LOG.log(Level.FINE, "{0} ({1})", new Object[] {description, detail});
    }

    long total() {
        return COUNTS.getOrDefault(this, 0L);
    }
}
