package dev.mainstay.client;

import dev.mainstay.client.proto.Event;
import org.jspecify.annotations.Nullable;

/// One change of one key.
///
/// @param entry the key's new state; after a delete only `key` and `modRevision` are meaningful
/// @param previous the entry before the change; null if there was none, if it was not requested, or
///   if it has been compacted
public record WatchEvent(Kind kind, KeyValue entry, @Nullable KeyValue previous) {

    public enum Kind {
        PUT,
        DELETE
    }

    static WatchEvent of(Event wire) {
        return new WatchEvent(
                wire.getType() == Event.EventType.DELETE ? Kind.DELETE : Kind.PUT,
                KeyValue.of(wire.getKv()),
                wire.hasPrevKv() ? KeyValue.of(wire.getPrevKv()) : null);
    }
}
