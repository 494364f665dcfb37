package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.CommitIntents;
import dev.mainstay.statemachine.command.Command.FoldIntents;
import dev.mainstay.statemachine.command.Command.StageIntents;
import dev.mainstay.statemachine.mvcc.StateReader;
import java.util.List;

/// Decides in which order one entry executes the commands that stage, fold or commit intents, and
/// which of them it postpones. They follow all other commands, so that those need not see intents
/// that are still in the batch. Apply thread only.
///
/// Up to format 4, an entry executes only its first such command. From format 5 on, it stages and
/// folds until it has handled [#SHARED_KEYS] keys, which bounds its duration. Then it executes each
/// commit that does not depend on the intents that the entry itself has staged or committed.
public final class IntentSchedule {
    public static final int SHARED_KEYS = 512;
    private static final int SHARING_FORMAT = 5;

    private final List<Command> entry;
    private final boolean isShared;
    private boolean hasMovedIntents;
    private long keys;

    IntentSchedule(List<Command> entry, StateReader stored) {
        this.entry = entry;
        int moving = 0;
        for (var command : entry) {
            moving += movesIntents(command) ? 1 : 0;
        }
        isShared =
                moving > 1
                        && GroupFormat.parse(stored.setting(GroupFormat.SETTING)) >= SHARING_FORMAT;
    }

    /// Returns the indexes of the entry's commands in the order of execution.
    int[] order() {
        var order = new int[entry.size()];
        for (int phase = 0, count = 0; count < order.length; phase++) {
            for (int i = 0; i < order.length; i++) {
                if (phase(entry.get(i)) == phase) {
                    order[count++] = i;
                }
            }
        }
        return order;
    }

    /// Returns whether the next command of [#order] may be executed. Called once for each.
    boolean admits(Command command, IntentDrafts intents) {
        if (!isShared) {
            boolean isFirst = !hasMovedIntents;
            hasMovedIntents |= movesIntents(command);
            return isFirst;
        }
        return switch (command) {
            case StageIntents part ->
                    !intents.hasStaged(part.txn()) && tryCharge(part.intents().size());
            case FoldIntents fold -> tryCharge(fold.keys());
            case CommitIntents last ->
                    !intents.hasStaged(last.txn()) && !intents.touchesNewlyCommitted(last.commit());
            default -> true;
        };
    }

    private boolean tryCharge(int count) {
        boolean hasRoom = keys < SHARED_KEYS;
        keys += count;
        return hasRoom;
    }

    private int phase(Command command) {
        if (isShared && command instanceof CommitIntents) {
            return 2;
        }
        return movesIntents(command) ? 1 : 0;
    }

    private static boolean movesIntents(Command command) {
        return command instanceof StageIntents
                || command instanceof CommitIntents
                || command instanceof FoldIntents;
    }
}
