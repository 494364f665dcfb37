package dev.mainstay.bench.load;

import java.io.IOException;
import java.util.List;

/// Loads of `bench/compare sql` that use the same tables, and are warmed up together.
///
/// @param tables the loads that fill the tables; each runs once, however many suites need it
/// @param check runs after the last round; if it fails, all loads have failed on that system
record SqlSuite(String name, List<Load> tables, List<Load> loads, Step check) {

    /// Something that is done on one system, and is not measured.
    interface Step {
        Step NONE = _ -> {};

        void run(SqlLoads side) throws IOException;
    }

    /// Something that is done on one system, and is measured.
    interface Trial {
        Work run(SqlLoads side, int seconds) throws IOException;
    }

    /// What a trial has done.
    record Work(long operations, double perSecond, double p99Millis) {}

    enum Kind {
        /// Clients repeat a transaction for some seconds.
        TRANSACTIONS,
        /// One client repeats a query.
        QUERY,
        /// One statement or program handles many rows.
        BULK
    }

    /// One row of the report.
    ///
    /// @param name what `--loads` selects by; of the loads with one name, only one is warmed up
    /// @param label the name with the number of clients
    /// @param before runs before each trial
    record Load(
            String name, String label, Kind kind, Schedule schedule, Step before, Trial trial) {}

    /// How often and how long a load runs.
    record Schedule(int warmupSeconds, int rounds, int seconds) {}

    SqlSuite {
        tables = List.copyOf(tables);
        loads = List.copyOf(loads);
    }
}
