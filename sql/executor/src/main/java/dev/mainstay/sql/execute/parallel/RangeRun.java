package dev.mainstay.sql.execute.parallel;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.spill.TempFileQuota;
import dev.mainstay.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// One attempt to compute a fragment for one range, without the session. The session's thread
/// creates it, and then any one thread runs it.
///
/// An attempt reports no error and writes no file. Whatever goes wrong, it is abandoned, and the
/// session's thread reads the range as a serial plan would: with the same error, or with spilling.
final class RangeRun {

    /// Partial rows take more memory than the hash table that they come from.
    private static final int RESULT_FACTOR = 3;

    private final WorkerEnv env;
    final Execution execution;
    private final Rows rows;

    /// @param execution one that has `env`
    RangeRun(WorkerEnv env, Execution execution, FragmentSteps steps) {
        this.env = env;
        this.execution = execution;
        rows = steps.openTop(execution);
        env.dropCatalog();
    }

    /// Returns the rows, or null if the attempt was abandoned.
    @Nullable List<@Nullable Object[]> run() {
        var noFiles =
                new TempFileQuota(
                        TempDirectory.SYSTEM,
                        () -> {
                            throw env.abandon();
                        },
                        new LongAdder(),
                        new LongAdder());
        var outerFiles = TempFileQuota.setCurrent(noFiles);
        var outer = Interrupts.setHandler(null);
        Interrupts.setHandler(() -> checkInterrupts(outer));
        try (execution;
                rows) {
            var found = new ArrayList<@Nullable Object[]>();
            long room = RESULT_FACTOR * execution.memory().hashWork();
            for (var row = rows.next(); row != null; row = rows.next()) {
                room -= ValueSize.of(row);
                if (room < 0) {
                    return null;
                }
                found.add(row.clone());
            }
            env.checkCancelled();
            return found;
        } catch (RuntimeException | Error _) {
            return null;
        } finally {
            Interrupts.setHandler(outer);
            TempFileQuota.setCurrent(outerFiles);
            noFiles.closeLeftovers();
        }
    }

    /// A worker cannot be evicted as a session is, so it gives up when the heap is short.
    private void checkInterrupts(@Nullable Runnable ofSession) {
        if (ofSession != null) {
            ofSession.run();
        } else if (NodeHeap.OF_PROCESS.isShort()) {
            throw env.abandon();
        }
        env.checkCancelled();
    }
}
