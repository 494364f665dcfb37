package dev.mainstay.server.sql.commit;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.server.sql.remote.RemoteSessionService;
import dev.mainstay.sql.txn.store.TransactionStatus;
import dev.mainstay.statemachine.command.TxnId;

/// What both ends of a lock stream need of their node's gateway. Thread-safe.
final class GatewayLockSupport implements LeaderLink.LocalStore, RemoteSessionService.LocalLog {
    private final Gateway gateway;
    private final GatewayWaits waits;

    GatewayLockSupport(Gateway gateway, GatewayWaits waits) {
        this.gateway = gateway;
        this.waits = waits;
    }

    @Override
    public void awaitRevision(long revision) {
        if (revision() < revision) {
            waits.awaitRevision(revision);
        }
    }

    @Override
    public long tryNewId() {
        var id = gateway.newId();
        return id.isNodeGenerated() ? id.low() : 0;
    }

    @Override
    public boolean hasCommitted(TxnId id) {
        return TransactionStatus.of(gateway.store().verdict(id)) == TransactionStatus.COMMITTED;
    }

    @Override
    public long revision() {
        return gateway.store().position().revision();
    }

    @Override
    public Runnable whenCommitted(TxnId id, Runnable action) {
        var stop =
                gateway.whenApplied(
                        id,
                        verdict -> {
                            if (TransactionStatus.of(verdict) == TransactionStatus.COMMITTED) {
                                action.run();
                            }
                        });
        // The commit travels on another stream, and may have been faster.
        if (hasCommitted(id)) {
            stop.run();
            action.run();
        }
        return stop;
    }
}
