package dev.mainstay.server.kv.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.mainstay.client.proto.Event;
import dev.mainstay.client.proto.KeyValue;
import dev.mainstay.statemachine.feed.Change;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.Version;
import org.jspecify.annotations.Nullable;

/// One change of one key, shared by all matching watches. Its protobuf messages are built once, on
/// the event loop, and refer to the stored values without copying them.
public final class WatchEvent {

    /// Roughly what an event costs beside its key and values.
    private static final int OVERHEAD_BYTES = 96;

    private final Change change;
    private final long revision;
    private @Nullable Event plain;
    private @Nullable Event withPrevious;

    WatchEvent(Change change, long revision) {
        this.change = change;
        this.revision = revision;
    }

    boolean isPut() {
        return change.now() != null;
    }

    /// Returns the memory that the event holds, including the old value even if no watch wants it.
    long bytes() {
        return OVERHEAD_BYTES
                + change.key().length()
                + valueBytes(change.now())
                + valueBytes(change.before());
    }

    Event wire(boolean previous) {
        if (!previous || change.before() == null) {
            if (plain == null) {
                plain = build().build();
            }
            return plain;
        }
        if (withPrevious == null) {
            withPrevious = build().setPrevKv(keyValue(key(), change.before(), false)).build();
        }
        return withPrevious;
    }

    private Event.Builder build() {
        var now = change.now();
        if (now != null) {
            return Event.newBuilder().setKv(keyValue(key(), now, false));
        }
        // A deletion names its key and its revision, nothing else.
        return Event.newBuilder()
                .setType(Event.EventType.DELETE)
                .setKv(KeyValue.newBuilder().setKey(key()).setModRevision(revision));
    }

    /// Builds the message that events and the answers to reads have in common.
    public static KeyValue keyValue(ByteString key, Version version, boolean isKeyOnly) {
        var builder =
                KeyValue.newBuilder()
                        .setKey(key)
                        .setCreateRevision(version.createRevision())
                        .setModRevision(version.modRevision())
                        .setVersion(version.version())
                        .setLease(version.lease());
        if (!isKeyOnly) {
            builder.setValue(UnsafeByteOperations.unsafeWrap(version.value()));
        }
        return builder.build();
    }

    private ByteString key() {
        return UnsafeByteOperations.unsafeWrap(Keyspace.etcdKey(change.key()));
    }

    private static long valueBytes(@Nullable Version version) {
        return version == null ? 0 : version.value().length;
    }
}
