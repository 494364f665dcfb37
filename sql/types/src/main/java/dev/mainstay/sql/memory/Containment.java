package dev.mainstay.sql.memory;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.statemachine.storage.StorageFailure;
import java.util.function.Supplier;

/// Runs work that has no session as a session runs a statement: [NodeHeap] can stop the work when
/// memory is short, and whatever goes wrong becomes an [SqlException]. Only a [StorageFailure]
/// passes, since it must end the node.
///
/// Containments nest, and the work may open a session. The innermost one is charged for the memory.
public final class Containment {

    /// The work holds its memory in local variables, for which it is charged by what it allocates.
    /// It ends at its next [Interrupts#check], and keeps nothing afterwards.
    private static final HeapUser.Owner NO_SESSION =
            new HeapUser.Owner() {
                @Override
                public DeepSize.Size measure() {
                    return new DeepSize.Size(0, true);
                }

                @Override
                public void wake() {}

                @Override
                public void terminate() {}
            };

    private Containment() {}

    public static void run(Runnable work) {
        var _ =
                call(() -> {
                    work.run();
                    return work;
                });
    }

    public static <T> T call(Supplier<T> work) {
        var heap = NodeHeap.OF_PROCESS.register(NO_SESSION);
        var outer = Interrupts.setHandler(heap::check);
        try {
            heap.begin();
            return work.get();
        } catch (StorageFailure e) {
            throw e;
        } catch (RuntimeException | Error e) {
            throw SqlException.of(e);
        } finally {
            Interrupts.setHandler(outer);
            heap.close();
            NodeHeap.OF_PROCESS.done();
        }
    }
}
