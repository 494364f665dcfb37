package dev.mainstay.server.sql.commit;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.sql.service.Cluster.Change;
import dev.mainstay.sql.service.Cluster.LostCommit;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.Command.Write;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Stores the asynchronous commits that were lost in a change of leader, in the replicated settings
/// `lost.<time>.<number>`. The first line of a value names the member that acknowledged them and
/// the time at which it noticed the loss; every other line is one commit.
public final class LostCommits {

    private static final String PREFIX = "lost.";
    private static final String SEPARATOR = "\t";
    private static final String UNKNOWN = "unknown";
    private static final int REVISION_BYTES = 8;
    private static final int PART_BYTES = 200_000;
    private static final int PARTS_MAX = 100;
    private static final long EPOCH_MICROS = 946_684_800_000_000L;

    private LostCommits() {}

    /// The command that stores one setting, and the commits that it lists.
    record Part(PutSetting command, List<AsyncCommitTracker.Pending> commits) {}

    static List<Part> parts(Gateway gateway, List<AsyncCommitTracker.Pending> lost) {
        var parts = new ArrayList<Part>();
        var commits = new ArrayList<AsyncCommitTracker.Pending>();
        var head = gateway.status().self().name() + SEPARATOR + gateway.clock().micros() + "\n";
        var text = new StringBuilder(head);
        for (var pending : lost) {
            var line =
                    pending.asyncCommit().line()
                            + SEPARATOR
                            + (pending.isCertain() ? "" : UNKNOWN)
                            + "\n";
            if (!commits.isEmpty() && text.length() + line.length() > PART_BYTES) {
                parts.add(part(gateway, parts.size(), text, commits));
                text = new StringBuilder(head);
                commits = new ArrayList<>();
            }
            text.append(line);
            commits.add(pending);
        }
        if (!commits.isEmpty()) {
            parts.add(part(gateway, parts.size(), text, commits));
        }
        return parts;
    }

    private static Part part(
            Gateway gateway,
            int number,
            StringBuilder text,
            List<AsyncCommitTracker.Pending> commits) {
        var id = gateway.newId();
        // The id keeps names unique when two nodes notice a loss at the same time.
        var name =
                name(gateway.clock().micros())
                        + "."
                        + HexFormat.of().toHexDigits(id.low())
                        + "."
                        + number;
        var value = text.toString().getBytes(StandardCharsets.UTF_8);
        return new Part(new PutSetting(id, gateway.since(), name, value, null), commits);
    }

    private static String name(long micros) {
        return PREFIX + HexFormat.of().toHexDigits(micros);
    }

    /// Returns the commands that delete records that are too old or too many.
    static List<PutSetting> deletions(Gateway gateway) {
        var old = new ArrayList<PutSetting>();
        try (var view = gateway.store().openReadView()) {
            var stored = view.settings(PREFIX);
            var first = name(gateway.clock().micros() - LostCommit.KEPT_MICROS);
            for (int i = 0; i < stored.size(); i++) {
                var name = stored.get(i).name();
                if (i < stored.size() - PARTS_MAX || name.compareTo(first) < 0) {
                    old.add(new PutSetting(gateway.newId(), gateway.since(), name, null, null));
                }
            }
        }
        return old;
    }

    /// Returns all recorded lost commits, oldest first.
    public static List<LostCommit> all(Gateway gateway) {
        var all = new ArrayList<LostCommit>();
        try (var view = gateway.store().openReadView()) {
            for (var stored : view.settings(PREFIX)) {
                var lines = new String(stored.value(), StandardCharsets.UTF_8).lines().toList();
                var head = lines.getFirst().split(SEPARATOR, -1);
                for (var line : lines.subList(1, lines.size())) {
                    var known = read(gateway, head[0], Long.parseLong(head[1]), line);
                    if (known != null) {
                        all.add(known);
                    }
                }
            }
        }
        return all;
    }

    private static @Nullable LostCommit read(
            Gateway gateway, String member, long noticed, String line) {
        var asyncCommit = AsyncCommit.read(line);
        return asyncCommit == null
                ? null
                : new LostCommit(
                        asyncCommit.id().low(),
                        member,
                        asyncCommit.command().lockTerm(),
                        asyncCommit.author().database(),
                        asyncCommit.author().user(),
                        asyncCommit.author().processId(),
                        asyncCommit.micros() - EPOCH_MICROS,
                        noticed - EPOCH_MICROS,
                        !line.endsWith(SEPARATOR + UNKNOWN),
                        asyncCommit.command().writes().stream()
                                .map(write -> change(gateway, write))
                                .toList());
    }

    private static Change change(Gateway gateway, Write write) {
        var key = write.key().bytes();
        return switch (write) {
            case Write.Put(_, var row) -> new Change(key, row, false);
            case Write.Delete _ -> {
                var present = gateway.store().record(key);
                var row =
                        present == null
                                ? null
                                : Arrays.copyOfRange(present, REVISION_BYTES, present.length);
                yield new Change(key, row, true);
            }
        };
    }
}
