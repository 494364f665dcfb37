package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.storage.AscendingLookup;
import dev.mainstay.statemachine.storage.ByteCursor;
import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The store as the apply thread reads it. The commands that stage and fold intents read thousands
/// of ascending keys, and get them through an [AscendingLookup]. Apply thread only.
final class AscendingReads implements ByteReader {

    private final ByteReader stored;
    private final AscendingLookup lookup;
    private boolean isActive;

    AscendingReads(ByteReader stored) {
        this.stored = stored;
        lookup =
                new AscendingLookup(
                        stored::scanNearby, key -> stored.get(ColumnFamily.CURRENT, key));
    }

    /// Runs a command that reads in ascending order. The store must not change meanwhile.
    <T> T during(Supplier<T> command) {
        isActive = !stored.bypassesCaches();
        try (lookup) {
            return command.get();
        } finally {
            isActive = false;
        }
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
        return isActive && family == ColumnFamily.CURRENT
                ? lookup.get(key)
                : stored.get(family, key);
    }

    @Override
    public ByteCursor scan(
            ColumnFamily family, byte[] from, byte @Nullable [] to, boolean descending) {
        return stored.scan(family, from, to, descending);
    }

    @Override
    public ByteCursor scanOnce(ColumnFamily family, byte[] from, byte[] to) {
        return stored.scanOnce(family, from, to);
    }
}
