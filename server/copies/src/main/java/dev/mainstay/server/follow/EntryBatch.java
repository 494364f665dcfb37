package dev.mainstay.server.follow;

import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.statemachine.mvcc.ByteSink;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An upstream's message to a downstream: the next entries, or none as a heartbeat.
///
/// @param state null if it is the same as in the last message
/// @param proof null while the upstream cannot prove that it is fresh
record EntryBatch(
        @Nullable SourceState state,
        PrimaryPosition primary,
        @Nullable Proof proof,
        List<CommittedEntry> entries) {

    /// A state that has applied `index` has everything that was committed before `nanos`, by the
    /// downstream's own clock.
    record Proof(long index, long nanos) {}

    byte[] encode() {
        var out =
                new ByteSink(
                        128 + entries.stream().mapToInt(e -> 20 + e.bytes().remaining()).sum());
        FollowProtocol.putFlag(out, state != null);
        if (state != null) {
            state.writeTo(out);
        }
        primary.writeTo(out);
        FollowProtocol.putFlag(out, proof != null);
        if (proof != null) {
            out.int64(proof.index).int64(proof.nanos);
        }
        out.int32(entries.size());
        for (var entry : entries) {
            var bytes = new byte[entry.bytes().remaining()];
            entry.bytes().get(bytes);
            out.int64(entry.at().term())
                    .int64(entry.at().index().value())
                    .int32(bytes.length)
                    .raw(bytes);
        }
        return out.toByteArray();
    }

    static EntryBatch read(ByteBuffer in) {
        var state = FollowProtocol.flag(in) ? SourceState.read(in) : null;
        var primary = PrimaryPosition.read(in);
        var proof = FollowProtocol.flag(in) ? new Proof(in.getLong(), in.getLong()) : null;
        var entries = new ArrayList<CommittedEntry>();
        for (int left = in.getInt(); left > 0; left--) {
            var at = new LogPosition(in.getLong(), new LogIndex(in.getLong()));
            entries.add(new CommittedEntry(at, FollowProtocol.slice(in)));
        }
        return new EntryBatch(state, primary, proof, entries);
    }
}
