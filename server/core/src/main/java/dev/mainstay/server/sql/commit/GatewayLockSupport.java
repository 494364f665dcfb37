package dev.mainstay.server.sql.commit;

import dev.mainstay.consensus.Member;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.server.gateway.WakeUp;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.server.sql.remote.RemoteSessionService;
import dev.mainstay.sql.txn.store.TransactionStatus;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// What both ends of a lock stream need of their node's gateway. Thread-safe.
final class GatewayLockSupport implements LeaderLink.LocalStore, RemoteSessionService.LocalLog {
    /// After this long, the other node tries to get its proof in the usual way.
    private static final Duration PROOF_TIMEOUT = Duration.ofSeconds(1);

    private final Gateway gateway;
    private final GatewayWaits waits;

    GatewayLockSupport(Gateway gateway, GatewayWaits waits) {
        this.gateway = gateway;
        this.waits = waits;
    }

    @Override
    public void awaitRevision(long revision) {
        waits.awaitRevision(revision);
    }

    @Override
    public void awaitIndex(long index) {
        waits.awaitIndex(index);
    }

    @Override
    public void catchUp() {
        waits.awaitReadBarrier(waits.deadline(), gateway::whenLeased);
    }

    @Override
    public boolean isSlow(String member) {
        var conditions = gateway.conditions();
        return named(member)
                .anyMatch(
                        one -> conditions.isSlow(one.id()) || conditions.hasSlowNetwork(one.id()));
    }

    @Override
    public boolean seemsDead(String member) {
        return named(member).anyMatch(ExitProbe::seemsDead);
    }

    private Stream<Member> named(String id) {
        return gateway.membership().members().stream()
                .filter(one -> one.id().toString().equals(id));
    }

    @Override
    public long index() {
        return gateway.store().position().index();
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
    public void whenProven(boolean isStrict, Consumer<Boolean> done) {
        WakeUp<Readiness> ready = readiness -> done.accept(readiness instanceof Readiness.Ready);
        if (isStrict) {
            gateway.whenStrict(Deadline.in(PROOF_TIMEOUT), ready);
        } else {
            gateway.whenLeased(Deadline.in(PROOF_TIMEOUT), ready);
        }
    }

    @Override
    public CompletableFuture<?> whenCaughtUp() {
        var applied = new CompletableFuture<Readiness>();
        gateway.whenCaughtUp(applied::complete);
        return applied;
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
