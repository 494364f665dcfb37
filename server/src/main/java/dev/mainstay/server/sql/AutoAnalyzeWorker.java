package dev.mainstay.server.sql;

import dev.mainstay.sql.AutoAnalyze;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.memory.SqlThreads;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the rounds of [AutoAnalyze]. A round can take minutes, so it has a thread of its own.
final class AutoAnalyzeWorker {

    private static final Logger LOG = LoggerFactory.getLogger(AutoAnalyzeWorker.class);

    private final AutoAnalyze analyze;

    /// The thread of the last round. Used only by the caller of [#startIfDue].
    private @Nullable Thread round;

    /// Volatile: set by the thread that stops the node.
    private volatile boolean isClosed;

    AutoAnalyzeWorker(AutoAnalyze analyze) {
        this.analyze = analyze;
    }

    void startIfDue() {
        if (!isClosed && (round == null || !round.isAlive()) && analyze.isDue()) {
            round = SqlThreads.unstarted("auto-analyze", this::run);
            round.start();
        }
    }

    private void run() {
        try {
            analyze.run((table, e) -> LOG.debug("the table {} is analyzed later", table, e));
        } catch (SqlException e) {
            LOG.debug("tables are analyzed later", e);
        } catch (RuntimeException e) {
            // The store closes under a running round when the node stops.
            if (!isClosed) {
                LOG.warn("automatic ANALYZE has failed, and is tried again", e);
            }
        }
    }

    void close() {
        isClosed = true;
    }
}
