package dev.mainstay.sql.service;

import dev.mainstay.sql.txn.CurrentTransaction;

/// The services that a session implements itself. `session.SessionContext` creates them.
public record SessionServices(
        Backend backend,
        UserIdentity identity,
        Backends backends,
        AdvisoryLocks advisoryLocks,
        NotificationChannels channels,
        ServerRows serverRows,
        CurrentTransaction current,
        AuditLog auditLog,
        BackendSignals signals,
        ReplicationSlots slots,
        SubscriptionWorkers subscriptionWorkers,
        MemberSettings memberSettings,
        LargeObjectHost largeObjects,
        CursorPositions cursors,
        StatisticsEditor statistics,
        RetryLog retries,
        ExtensionScript extensionScript,
        Progress progress) {}
