package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Fork;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.CommandResult;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.StateMetadata;
import dev.mainstay.statemachine.mvcc.StateReader;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Freezes the state of a cluster that must take no more writes, because another site takes over.
///
/// While the replicated setting [#SETTING] exists, an entry changes nothing but the applied index
/// and term, unless it lifts the fence. So all states under one fence are equal, however many
/// elections and late commands their logs have. Apply thread only.
public final class Fence {

    public static final String SETTING = "site.fence";

    private final StateReader stored;

    /// The setting's value; null without a fence.
    private byte @Nullable [] value;

    Fence(StateReader stored) {
        this.stored = stored;
        reload();
    }

    /// Reads the setting again, after an entry has changed settings.
    void reload() {
        value = stored.setting(SETTING);
    }

    /// Returns whether the fence keeps the commands of an entry from being executed.
    boolean blocks(List<Command> entry, StateMetadata before) {
        return value != null && entry.stream().noneMatch(command -> lifts(command, before));
    }

    private boolean lifts(Command command, StateMetadata before) {
        boolean namesFence =
                command instanceof Fork fork
                        ? Arrays.equals(fork.fence(), value)
                        : command instanceof PutSetting put
                                && put.name().equals(SETTING)
                                && put.value() == null
                                && Arrays.equals(put.expected(), value);
        return namesFence
                && command.since() >= before.floors().outcome()
                && command.since() <= before.position().revision();
    }

    /// Returns the result of a blocked entry, whose commands may be proposed again.
    static AppliedEntry skip(List<Command> entry, StateMetadata before, Transition.Header header) {
        var at = before.position();
        var postponed = new Verdict.Postponed(at.revision());
        return new AppliedEntry(
                entry.stream()
                        .map(command ->
                                new CommandResult(command.id(), postponed, false, List.of()))
                        .toList(),
                List.of(),
                before.withPosition(
                        new Position(
                                header.index(),
                                header.term(),
                                at.revision(),
                                at.lsn(),
                                at.micros())),
                false,
                false,
                false,
                Collections.emptySortedMap());
    }
}
