package dev.mainstay.server.gateway;

import dev.mainstay.consensus.Footprint;

/// Ends the leases that are due, on the timer's thread.
///
/// A fenced leader neither ends nor renews leases, because the other site decides on them. If the
/// fence is lifted, every lease gets its full time again, as after an election.
final class LeaseExpiry implements Runnable {

    private final GroupGateway gateway;
    private final LeaseClock clock;
    private final TxnIds ids;
    private final GatewayScheduler scheduler;
    private boolean wasFenced;

    LeaseExpiry(GroupGateway gateway, LeaseClock clock, TxnIds ids, GatewayScheduler scheduler) {
        this.gateway = gateway;
        this.clock = clock;
        this.ids = ids;
        this.scheduler = scheduler;
    }

    @Override
    public void run() {
        if (gateway.isFenced()) {
            wasFenced = true;
            clock.stop();
        } else if (wasFenced) {
            wasFenced = false;
            var status = gateway.status();
            if (status.isReady()) {
                gateway.listener().leadershipReady(status.term());
            }
        } else if (gateway.isDiskFull()) {
            scheduler.runOnStorageThread(() ->
                    gateway.leases()
                            .expire(
                                    ids,
                                    gateway::since,
                                    lease -> CommandFootprints.ofExpiry(gateway.store(), lease)));
        } else {
            gateway.leases().expire(ids, gateway::since, _ -> Footprint.DELETES);
        }
    }
}
