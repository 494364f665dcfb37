package dev.mainstay.sql.txn.store;

import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// The writes and expectations of a transaction that is too large for memory. They stay readable
/// until the transaction ends, so a commit can be proposed again. Session thread only.
public interface SpilledEffects extends Iterable<SpilledEffects.OfKey> {

    /// What the transaction writes to one key, what it expects of the key, or both.
    record OfKey(Key key, @Nullable Write write, @Nullable Expect expect) {}

    /// Returns a new iterator over all keys in ascending order. Each key comes once.
    @Override
    Iterator<OfKey> iterator();
}
