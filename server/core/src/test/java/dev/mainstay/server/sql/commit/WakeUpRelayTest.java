package dev.mainstay.server.sql.commit;

import dev.mainstay.support.Await;
import java.util.ArrayList;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class WakeUpRelayTest {
    private static final int ROUNDS = 500;

    private final WakeUpRelay relay = new WakeUpRelay();
    private final BlockingQueue<Runnable> answers = new LinkedBlockingQueue<>();

    /// Half of the threads wait without a timeout, so a lost wake-up would hang the test. The
    /// others give up at once, also while they are the relay.
    @Test
    void everyThreadWakes_althoughOthersLeaveEarly() throws InterruptedException {
        var threads = new ArrayList<Thread>();
        for (int i = 0; i < 8; i++) {
            boolean isPatient = i % 2 == 0;
            threads.add(Thread.ofPlatform().daemon().start(() -> ask(isPatient)));
        }
        for (int i = 0; i < ROUNDS * threads.size(); i++) {
            answers.take().run();
        }
        Await.until("all threads end", () -> threads.stream().noneMatch(Thread::isAlive));
    }

    private void ask(boolean isPatient) {
        for (int round = 0; round < ROUNDS; round++) {
            var sleeper = new WakeUpRelay.Sleeper();
            var isOver = new AtomicBoolean();
            answers.add(() -> {
                isOver.set(true);
                relay.wake(sleeper);
            });
            do {
                relay.park(sleeper, isOver::get, isPatient ? Long.MAX_VALUE : 1);
            } while (isPatient && !isOver.get());
        }
    }
}
