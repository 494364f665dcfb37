package dev.mainstay.server.group;

import dev.mainstay.consensus.LogPosition;
import dev.mainstay.statemachine.command.CommandResult;
import dev.mainstay.statemachine.command.TxnId;
import java.util.List;

/// The transactions whose clients wait on this node. Called on the apply thread; must not block.
public interface AwaitedTransactions {

    boolean isAwaited(TxnId id);

    /// Reports the results of an entry, after the applied index has advanced. `due` are the reads
    /// that waited for it.
    void applied(LogPosition at, List<CommandResult> results, List<Runnable> due);

    /// Reports that a checkpoint replaced the state. A pending transaction may have been decided in
    /// the skipped entries.
    void installed();
}
