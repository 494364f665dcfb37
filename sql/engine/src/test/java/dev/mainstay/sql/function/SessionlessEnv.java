package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.VersionDefaults;
import dev.mainstay.sql.engine.SqlEngine;
import dev.mainstay.sql.service.EngineServices;
import dev.mainstay.sql.service.OneNodeCluster;
import dev.mainstay.sql.service.SessionServices;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.TransactionManager;

/// An environment for tests below the session: it has the engine's services over an empty database.
public interface SessionlessEnv extends Env {

    SqlEngine ENGINE =
            new SqlEngine(
                    new TransactionManager(new MemoryReplica(), TempDirectory.SYSTEM),
                    new OneNodeCluster());

    @Override
    default EngineServices engine() {
        return ENGINE.services(this, BuiltInObjects.FIRST_DATABASE);
    }

    @Override
    default SessionServices session() {
        throw new AssertionError("this test has no session");
    }

    @Override
    default boolean isDumping() {
        return false;
    }

    @Override
    default VersionDefaults versionDefaults() {
        return new VersionDefaults(15);
    }

    @Override
    default RoutineCalls routines() {
        throw new AssertionError("this test has no session");
    }

    @Override
    default TriggerCalls triggers() {
        throw new AssertionError("this test has no session");
    }
}
