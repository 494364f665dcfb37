package dev.mainstay.client;

import java.util.List;

/// One version of a key.
///
/// @param createRevision the revision that last created the key; usable as a fencing token
/// @param modRevision the revision that wrote this version
/// @param version the number of writes since the key was created, starting at 1
/// @param lease the id of the lease that the key is attached to, or 0
public record KeyValue(
        Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {

    static KeyValue of(dev.mainstay.client.proto.KeyValue wire) {
        return new KeyValue(
                Bytes.of(wire.getKey()),
                Bytes.of(wire.getValue()),
                wire.getCreateRevision(),
                wire.getModRevision(),
                wire.getVersion(),
                wire.getLease());
    }

    static List<KeyValue> of(List<dev.mainstay.client.proto.KeyValue> wire) {
        return wire.stream().map(KeyValue::of).toList();
    }
}
