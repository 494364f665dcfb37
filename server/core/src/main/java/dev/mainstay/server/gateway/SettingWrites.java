package dev.mainstay.server.gateway;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import org.jspecify.annotations.Nullable;

/// Changes replicated settings, and blocks until the change is applied on this node.
public record SettingWrites(Gateway gateway, Duration timeout) {

    public void put(String name, byte @Nullable [] value)
            throws LogOperationException, InterruptedException {
        put(name, value, null);
    }

    /// @param expected see [PutSetting]
    public void put(String name, byte @Nullable [] value, byte @Nullable [] expected)
            throws LogOperationException, InterruptedException {
        write(new PutSetting(gateway.newId(), gateway.since(), name, value, expected));
    }

    /// Proposes a command that changes settings.
    public void write(Command command) throws LogOperationException, InterruptedException {
        var answer = new ArrayBlockingQueue<Outcome>(1);
        gateway.write(command, Deadline.in(timeout), answer::add);
        var outcome = answer.take();
        // The id may have expired on the way, if this member is far behind.
        if (outcome instanceof Outcome.Applied(_, _, var result)
                && (result.verdict() instanceof Verdict.Done
                        || result.verdict() instanceof Verdict.Committed)) {
            return;
        }
        throw gateway.isReadOnly()
                ? new LogOperationException(Kind.FAILED, "the cluster is a standby, or fenced")
                : new LogOperationException(Kind.TIMED_OUT, "not stored: " + outcome);
    }
}
