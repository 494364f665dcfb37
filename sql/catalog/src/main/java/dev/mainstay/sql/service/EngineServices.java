package dev.mainstay.sql.service;

import dev.mainstay.sql.memory.ParallelWorkers;

/// The services that the engine and the node provide to one session. `SqlEngine` creates them; the
/// [Cluster], the [Publishers] and the [ScanHelpers] come from the server.
public record EngineServices(
        Cluster cluster,
        Publishers publishers,
        ScanHelpers scanHelpers,
        ParallelWorkers workers,
        TableRules tableRules,
        DomainConstraints domainConstraints,
        StoredSqlDisplay storedSql,
        ObjectDescriber describer,
        SystemTables systemTables,
        TableActivity activity,
        TableSizes sizes,
        IndexChecks indexChecks,
        ChangeHistory changes,
        ChangeTexts changeTexts,
        TableUndo undo,
        Sequences sequences) {}
