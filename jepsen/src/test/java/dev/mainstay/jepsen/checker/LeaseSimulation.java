package dev.mainstay.jepsen.checker;

import static dev.mainstay.jepsen.checker.Script.tree;

import dev.mainstay.jepsen.checker.Simulation.Answer;
import dev.mainstay.jepsen.checker.Simulation.Call;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.history.RunHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Leases that live for their time and a little longer, clients who share them, and leaders that
/// change: makes valid histories for [LeaseChecker].
final class LeaseSimulation {

    static final int TTL_SECONDS_MAX = 2;

    /// No lease lives longer than it should by more than this, all delays together.
    static final int SLACK_SECONDS = 1;

    private static final int STEPS = 3_000;
    private static final int LEASES = 4;
    private static final int RENEWALS_MAX = 5;
    private static final int PAUSE_MILLIS_MAX = 100;
    private static final int LATE_MILLIS_MAX = 500;
    private static final int LOOKED_AT_AFTER_MILLIS = 3_000;
    private static final CallMetadata STRICT = CallMetadata.node("n1").withMode("strict");

    private final Simulation simulation;
    private final List<Lease> leases = new ArrayList<>();
    private long grants;
    private long term = 1;

    private LeaseSimulation(long seed) {
        simulation = new Simulation(seed);
    }

    static RunHistory valid(long seed) {
        var world = new LeaseSimulation(seed);
        return world.simulation.run(STEPS, world::next);
    }

    /// As the store has it, and what was asked for so far.
    private final class Lease {

        private final long id = ++grants;
        private final long ttl = 1L + random(TTL_SECONDS_MAX);
        private long endsAt = now();
        private boolean hasKey;
        private int renewalsLeft = random(RENEWALS_MAX + 1);
        private boolean isAttachAsked;
        private boolean isRevokeAsked;

        boolean isAlive() {
            return now() < endsAt;
        }

        void renew() {
            endsAt = now() + ttl * 1_000 + random(LATE_MILLIS_MAX);
        }
    }

    private int random(int bound) {
        return simulation.random.nextInt(bound);
    }

    private long now() {
        return simulation.script.millis();
    }

    private Call next() {
        simulation.script.at(now() + random(PAUSE_MILLIS_MAX));
        lead();
        simulation.finishSome();
        leases.removeIf(lease -> lease.endsAt + LOOKED_AT_AFTER_MILLIS < now());
        if (leases.size() < LEASES) {
            leases.add(new Lease());
            return grant(leases.getLast());
        }
        var lease = leases.get(random(LEASES));
        if (!lease.isAttachAsked) {
            return attach(lease);
        }
        return switch (random(16)) {
            case 0 -> revoke(lease);
            case 1, 2, 3, 4 -> keepAlive(lease);
            default -> readKey(lease);
        };
    }

    /// A new leader gives all leases their full time again.
    private void lead() {
        if (random(300) == 0) {
            term++;
            leases.stream().filter(Lease::isAlive).forEach(Lease::renew);
        }
        if (random(3) == 0) {
            simulation.script.call("term", tree("n0"), CallMetadata.node("n0").at(0, term));
        }
    }

    /// One that is refused now and then, without a reason.
    private Call write(String function, Object asked, Supplier<Answer> effect) {
        return new Call(
                function,
                asked,
                CallMetadata.NOTHING,
                () -> random(10) == 0 ? Simulation.DECLINED : effect.get());
    }

    private Call writeIfAlive(String function, Lease lease, Runnable effect) {
        var asked = tree(lease.id);
        return write(
                function,
                asked,
                () -> {
                    if (!lease.isAlive()) {
                        return Simulation.DECLINED;
                    }
                    effect.run();
                    return new Answer(asked, 0);
                });
    }

    private Call grant(Lease lease) {
        var granted = tree(lease.id, lease.ttl);
        return write(
                "grant",
                granted,
                () -> {
                    lease.renew();
                    return new Answer(granted, 0);
                });
    }

    private Call attach(Lease lease) {
        lease.isAttachAsked = true;
        return writeIfAlive("attach", lease, () -> lease.hasKey = true);
    }

    private Call revoke(Lease lease) {
        if (lease.isRevokeAsked) {
            return readKey(lease);
        }
        lease.isRevokeAsked = true;
        return writeIfAlive("revoke", lease, () -> lease.endsAt = now());
    }

    /// A lease that had its renewals is asked for again once it is over.
    private Call keepAlive(Lease lease) {
        if (lease.isAlive() && --lease.renewalsLeft < 0) {
            return readKey(lease);
        }
        return write(
                "keepalive",
                tree(lease.id, null),
                () -> {
                    if (!lease.isAlive()) {
                        return new Answer(tree(lease.id, 0L), 0);
                    }
                    lease.renew();
                    return new Answer(tree(lease.id, lease.ttl), 0);
                });
    }

    private Call readKey(Lease lease) {
        return new Call(
                "look",
                tree(lease.id, null),
                STRICT,
                () -> new Answer(tree(lease.id, lease.hasKey && lease.isAlive() ? 1L : 0L), 0));
    }
}
