package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.cluster.arena.LocalArena;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.history.OpFailure;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/// Runs `mainstay archive verify` and restores from a run's archive, and records them as calls.
/// Each restore starts a cluster of one node, and reads the [GroupTables] there.
final class ArchiveTrials {

    private static final int AT_A_TIME = 3;

    private final WorkloadScope scope;
    private final GroupTables tables;
    private final String url;
    private final List<Callable<Boolean>> trials = new ArrayList<>();

    private interface Trial {
        @Nullable Object run() throws IOException, InterruptedException;
    }

    ArchiveTrials(WorkloadScope scope, GroupTables tables) {
        this.scope = scope;
        this.tables = tables;
        url = scope.site().archive().orElseThrow().url();
        add(
                "verify",
                null,
                () -> LocalArena.builder().command(List.of("archive", "verify", "--archive", url)));
    }

    void addRestore(String option, String target) {
        addRestore(target, List.of("--archive", url, option, target));
    }

    void addRestoreOfNewest() {
        addRestore("", List.of("--archive", url));
    }

    private void addRestore(String target, List<String> arguments) {
        add(
                "restore",
                ReplyEvents.tree(target, null),
                () -> ReplyEvents.tree(target, restoredRows(arguments)));
    }

    private List<List<Long>> restoredRows(List<String> arguments)
            throws IOException, InterruptedException {
        try (var copy = LocalArena.builder().nodes(1).restoring(arguments).start();
                var link = SqlLink.toAddress(scope.site(), copy.sqlEndpoint(0))) {
            return SqlLink.insist(() -> Optional.of(link.run(tables::read))).rows();
        }
    }

    private void add(String function, @Nullable Object value, Trial trial) {
        var call = new Invocation(function, value, CallMetadata.NOTHING);
        trials.add(
                () -> scope.client().read(call, () -> attempt(trial), reply -> reply).isPresent());
    }

    private static ReplyEvents attempt(Trial trial) throws InterruptedException {
        try {
            return ReplyEvents.ok(trial.run(), 0);
        } catch (IOException e) {
            return ReplyEvents.declined(OpFailure.Kind.REFUSED, String.valueOf(e.getMessage()));
        }
    }

    /// Runs the verification and the added restores.
    void run() throws InterruptedException {
        try (var threads = Executors.newFixedThreadPool(AT_A_TIME)) {
            for (var trial : threads.invokeAll(trials)) {
                var _ = trial.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException(String.valueOf(e.getCause()), e);
        }
    }
}
