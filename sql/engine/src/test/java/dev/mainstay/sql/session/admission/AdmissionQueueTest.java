package dev.mainstay.sql.session.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.session.admission.AdmissionQueue.Ticket;
import dev.mainstay.support.Await;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AdmissionQueueTest {

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AdmissionQueue queue = new AdmissionQueue(1, () -> 1, timer);
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    @AfterEach
    void close() {
        end.complete(null);
        timer.shutdownNow();
        queue.close();
    }

    private Ticket enter(boolean isUrgent) {
        var ticket = new Ticket();
        queue.enter(ticket, isUrgent);
        return ticket;
    }

    /// Keeps the timer from revoking slots.
    private void blockTimer() {
        timer.execute(end::join);
    }

    @Test
    void urgentTickets_goFirst_butStarveNoOther() {
        blockTimer();
        var holder = enter(false);
        var other = enter(false);
        var urgent = new ArrayList<Ticket>();
        for (int i = 0; i < 30; i++) {
            urgent.add(enter(true));
        }

        queue.leave(holder);
        urgent.subList(0, 14).forEach(queue::leave);
        assertThat(queue.isHeldBy(urgent.get(14))).isTrue();
        queue.leave(urgent.get(14));

        assertThat(queue.isHeldBy(other)).isTrue();
        assertThat(queue.waiting()).isEqualTo(15);
    }

    @Test
    void aStarvedNode_admitsOneShortStatementMoreThanItHasProcessors_untilItRecovers() {
        blockTimer();
        var isStarved = new AtomicBoolean(true);
        try (var control = new AdmissionControl(2, timer)) {
            control.watchStarvation(isStarved::get);
            var tickets = Stream.generate(Ticket::new).limit(20).toList();
            var inTransaction = new Ticket();

            tickets.forEach(ticket -> control.shortStatements.enter(ticket, false));
            control.shortStatements.enter(inTransaction, true);
            assertThat(tickets).filteredOn(Ticket::isGranted).hasSize(3);

            control.shortStatements.leave(tickets.getFirst());
            assertThat(inTransaction.isGranted()).isTrue();
            assertThat(control.waiting()).isEqualTo(17);

            isStarved.set(false);
            control.shortStatements.leave(inTransaction);
            assertThat(tickets).allMatch(Ticket::isGranted);
        }
    }

    @Test
    void aHolderThatWaits_losesItsSlot_andFreesNoOtherLater() {
        blockTimer();
        var sleeper = new CompletableFuture<Ticket>();
        var thread =
                Thread.ofPlatform()
                        .start(() -> {
                            sleeper.complete(enter(false));
                            end.join();
                        });
        var revoked = sleeper.join();
        Await.until(() -> thread.getState() == Thread.State.WAITING);

        var next = enter(false);
        var last = enter(false);
        queue.leave(revoked);

        assertThat(queue.isHeldBy(next)).isTrue();
        assertThat(last.isGranted()).isFalse();
    }
}
