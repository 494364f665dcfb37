package dev.mainstay.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.gateway.LeaseClock.Reading;
import dev.mainstay.statemachine.MvccStore;
import dev.mainstay.statemachine.StoreSettings;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.feed.ChangeFeed;
import dev.mainstay.statemachine.mvcc.ReadView.LeaseState;
import dev.mainstay.statemachine.storage.MemoryByteStore;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LeaseClockTest {

    private static final int MANY = 100;

    /// Advances by a nanosecond at each read, and soon wraps around.
    private final AtomicLong time = new AtomicLong(Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(5));

    private final LeaseClock clock = new LeaseClock(time::incrementAndGet);

    private long secondsFromNow(long seconds) {
        return time.incrementAndGet() + TimeUnit.SECONDS.toNanos(seconds);
    }

    /// A state with these leases, of 10 s each.
    private static List<LeaseState> storedLeases(long... leases) {
        var store =
                MvccStore.open(
                        new MemoryByteStore(), new ChangeFeed(1 << 20), StoreSettings.DEFAULT);
        for (int i = 0; i < leases.length; i++) {
            var grant = new Command.GrantLease(new TxnId(1, i), 1, leases[i], 10);
            var bytes = ByteBuffer.wrap(CommandCodec.encode(grant));
            var _ = store.apply(i + 1, 1, i, List.of(bytes), _ -> false);
        }
        try (var view = store.openReadView()) {
            return view.leases();
        }
    }

    private void lead(long term, long... leases) {
        clock.lead(term);
        clock.load(term, storedLeases(leases), time.incrementAndGet());
    }

    @Test
    void aNewLeader_startsAllLeasesWithTheirFullTime() {
        lead(3, 1, 2);

        assertThat(clock.takeDue(secondsFromNow(9), MANY).leases()).isEmpty();
        assertThat(clock.takeDue(secondsFromNow(10), MANY))
                .isEqualTo(new LeaseClock.Due(3, List.of(1L, 2L)));
    }

    @Test
    void whoDoesNotLead_saysNothing_andEndsNothing() {
        lead(3, 1);
        clock.stop();

        assertThat(clock.read(1, true)).isEmpty();
        assertThat(clock.takeDue(secondsFromNow(100), MANY).leases()).isEmpty();
    }

    @Test
    void aLeaderThatHasNotLoadedItsLeases_doesNotCallThemMissing() {
        clock.lead(3);

        assertThat(clock.read(1, true)).isEmpty();
    }

    @Test
    void aKeepAlive_startsTheTimeAnew() {
        lead(3, 1);
        long inTenSeconds = secondsFromNow(10);

        assertThat(clock.read(1, true)).contains(new Reading.Running(10, 10));
        assertThat(clock.takeDue(inTenSeconds - 1, MANY).leases()).isEmpty();
    }

    @Test
    void remainingTime_isRoundedDown_asInEtcd() {
        clock.lead(3);
        clock.load(
                3, storedLeases(1), time.incrementAndGet() - TimeUnit.MILLISECONDS.toNanos(9_500));

        assertThat(clock.read(1, false)).contains(new Reading.Running(10, 0));
        assertThat(clock.read(1, true)).contains(new Reading.Running(10, 10));
        assertThat(clock.read(1, false)).contains(new Reading.Running(10, 9));
    }

    @Test
    void onceItsEndIsProposed_aLeaseIsNotKeptAlive_andNotProposedAgain() {
        lead(3, 1);
        var _ = clock.takeDue(secondsFromNow(10), MANY);

        assertThat(clock.read(1, true)).contains(new Reading.Expiring());
        assertThat(clock.takeDue(secondsFromNow(20), MANY).leases()).isEmpty();
    }

    @Test
    void aLeaseWhoseEndWasRefused_livesOn_andIsDueAgain() {
        lead(3, 1);
        long due = secondsFromNow(10);
        var _ = clock.takeDue(due, MANY);
        clock.expiryRefused(3, 1);

        assertThat(clock.takeDue(due, MANY).leases()).containsExactly(1L);
        clock.expiryRefused(3, 1);
        assertThat(clock.read(1, true)).contains(new Reading.Running(10, 10));
    }

    @Test
    void aRefusalThatComesAfterANewGrant_letsNoLaterGrantExpireEarly() {
        lead(3, 1);
        var _ = clock.takeDue(secondsFromNow(11), MANY);
        clock.ended(1);
        clock.granted(2, 50);
        clock.granted(1, 100);
        clock.expiryRefused(3, 1);
        clock.ended(1);
        clock.granted(1, 1_000);

        assertThat(clock.takeDue(secondsFromNow(200), MANY).leases()).containsExactly(2L);
    }

    @Test
    void aRefusalFromAnEarlierTerm_saysNothingOfThisOne() {
        lead(3, 1);
        var _ = clock.takeDue(secondsFromNow(10), MANY);
        lead(4, 1);
        var _ = clock.takeDue(secondsFromNow(10), MANY);
        clock.expiryRefused(3, 1);

        assertThat(clock.read(1, true)).contains(new Reading.Expiring());
    }

    @Test
    void aLeaseThatEndsWhileTheOthersAreLoaded_isNotBroughtBack() {
        clock.lead(3);
        var stored = storedLeases(1, 2);
        clock.ended(1);
        clock.load(3, stored, time.incrementAndGet());

        assertThat(clock.read(1, false)).contains(new Reading.Missing());
        assertThat(clock.read(2, false)).contains(new Reading.Running(10, 9));
    }

    @Test
    void aLeaseThatIsGrantedWhileTheOthersAreLoaded_keepsItsOwnTime() {
        clock.lead(3);
        clock.granted(1, 60);
        clock.load(3, storedLeases(1), time.incrementAndGet());

        assertThat(clock.read(1, false)).contains(new Reading.Running(60, 59));
    }

    @Test
    void manyThatAreDueAtOnce_areTakenInPortions() {
        lead(3, 1, 2, 3);

        assertThat(clock.takeDue(secondsFromNow(10), 2).leases()).hasSize(2);
        assertThat(clock.takeDue(secondsFromNow(10), 2).leases()).hasSize(1);
    }

    @Test
    void whileLeasesAreLoaded_thoseThatAreKnownAreKeptAlive() {
        clock.lead(3);
        clock.granted(1, 60);

        assertThat(clock.read(1, true)).contains(new Reading.Running(60, 60));
    }

    @Test
    void aLeaseThatWasKeptAlive_isDueInItsTurn() {
        clock.lead(3);
        clock.load(3, storedLeases(1, 2), time.incrementAndGet() - TimeUnit.SECONDS.toNanos(5));
        var _ = clock.read(1, true);

        assertThat(clock.soonestFirst(List.of(1L, 2L))).containsExactly(2L, 1L);
        assertThat(clock.takeDue(secondsFromNow(6), MANY).leases()).containsExactly(2L);
        assertThat(clock.takeDue(secondsFromNow(11), MANY).leases()).containsExactly(1L);
    }

    @Test
    void aLeaseWhoseEndIsRefused_letsTheOtherDueOnesGoFirst() {
        lead(3, 1, 2);
        time.set(secondsFromNow(11));
        assertThat(clock.takeDue(time.get(), 1).leases()).containsExactly(1L);

        clock.expiryRefused(3, 1);

        assertThat(clock.takeDue(time.get(), MANY).leases()).containsExactly(2L, 1L);
    }
}
