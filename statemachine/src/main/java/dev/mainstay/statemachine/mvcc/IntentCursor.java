package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.storage.ByteCursor;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Merges the unfolded intents of one transaction over another cursor. Belongs to one thread.
final class IntentCursor implements ByteCursor {
    private final ByteCursor below;
    private final ByteCursor intents;
    private final boolean descending;
    private final BiFunction<Key, StoredIntent, Row> shown;

    /// The key at which `below` stands, or null at its end.
    private byte @Nullable [] belowKey;

    /// The row for the intent at which `intents` stands, or null at its end.
    private @Nullable Row intent;

    /// Whether the current row comes from `below`, from `intents`, or from both. The next step
    /// advances these cursors.
    private boolean isAtBelow = true;

    private boolean isAtIntent = true;

    /// The row as which an intent appears. A null `value` hides the row below.
    record Row(byte[] key, byte @Nullable [] value) {}

    /// Takes ownership of both cursors.
    ///
    /// @param shown must preserve the order of keys
    IntentCursor(
            ByteCursor below,
            ByteCursor intents,
            boolean descending,
            BiFunction<Key, StoredIntent, Row> shown) {
        this.below = below;
        this.intents = intents;
        this.descending = descending;
        this.shown = shown;
    }

    @Override
    public boolean next() {
        while (true) {
            if (isAtBelow) {
                belowKey = below.next() ? below.key() : null;
            }
            if (isAtIntent) {
                intent = nextIntent();
            }
            if (intent == null) {
                isAtIntent = false;
                isAtBelow = belowKey != null;
                return isAtBelow;
            }
            int order =
                    belowKey == null
                            ? 1
                            : Arrays.compareUnsigned(belowKey, intent.key) * (descending ? -1 : 1);
            isAtBelow = order <= 0;
            isAtIntent = order >= 0;
            if (!isAtIntent || intent.value != null) {
                return true;
            }
        }
    }

    private @Nullable Row nextIntent() {
        while (intents.next()) {
            var next = StoredIntent.decode(intents.value());
            if (next.isUnfolded()) {
                return shown.apply(IntentRows.key(intents.key()), next);
            }
        }
        return null;
    }

    @Override
    public byte[] key() {
        return isAtIntent ? Objects.requireNonNull(intent).key : Objects.requireNonNull(belowKey);
    }

    @Override
    public byte[] value() {
        return isAtIntent
                ? Objects.requireNonNull(Objects.requireNonNull(intent).value)
                : below.value();
    }

    @Override
    public void close() {
        below.close();
        intents.close();
    }
}
