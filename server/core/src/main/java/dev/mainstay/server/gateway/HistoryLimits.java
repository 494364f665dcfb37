package dev.mainstay.server.gateway;

import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.support.Deadline;
import java.nio.ByteBuffer;
import java.time.Duration;

/// The limits of history that ALTER SYSTEM has set. The leader copies them from SQL's catalog into
/// a replicated setting, so that [Retention] obeys them from a node's first moment on.
///
/// @param seconds `ha.history_retention`, or 0 for that of `node.conf`; likewise `bytes`
public record HistoryLimits(long seconds, long bytes) {

    private static final String SETTING = "history_limits";

    static HistoryLimits of(ReadView view) {
        var value = view.setting(SETTING);
        if (value == null) {
            return new HistoryLimits(0, 0);
        }
        var fields = ByteBuffer.wrap(value);
        return new HistoryLimits(fields.getLong(), fields.getLong());
    }

    GroupGateway.RetentionLimits over(GroupGateway.RetentionLimits configured) {
        return new GroupGateway.RetentionLimits(
                seconds == 0 ? configured.history() : Duration.ofSeconds(seconds),
                bytes == 0 ? configured.historyBytes() : bytes,
                configured.outcome(),
                configured.outcomes());
    }

    /// Proposes these limits unless they are stored already. Does not wait.
    public void publish(Gateway gateway) {
        try (var view = gateway.store().openReadView()) {
            if (equals(of(view))) {
                return;
            }
        }
        var value = ByteBuffer.allocate(2 * Long.BYTES).putLong(seconds).putLong(bytes).array();
        var command = new PutSetting(gateway.newId(), gateway.since(), SETTING, value, null);
        gateway.write(command, Deadline.in(Duration.ofSeconds(1)), _ -> {});
    }
}
