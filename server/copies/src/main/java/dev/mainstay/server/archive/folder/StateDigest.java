package dev.mainstay.server.archive.folder;

import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.mvcc.Position;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/// The position of a state, and its digest there.
///
/// @param state see [dev.mainstay.statemachine.Digest#state]
/// @param verdicts see [dev.mainstay.statemachine.Digest#verdicts]
public record StateDigest(Position position, long state, long verdicts) {

    /// Reads the position and the digest of one moment, also while entries are being applied.
    public static StateDigest of(Store store) {
        while (true) {
            var position = store.position();
            var digest = store.digest();
            if (digest.index() == position.index()) {
                return new StateDigest(position, digest.state(), digest.verdicts());
            }
        }
    }

    public LogPoint point() {
        return LogPoint.of(position);
    }

    void write(DataOutputStream out) throws IOException {
        out.writeLong(position.index());
        out.writeLong(position.term());
        out.writeLong(position.revision());
        out.writeLong(position.lsn());
        out.writeLong(position.micros());
        out.writeLong(state);
        out.writeLong(verdicts);
    }

    static StateDigest read(DataInputStream in) throws IOException {
        var position =
                new Position(
                        in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong());
        return new StateDigest(position, in.readLong(), in.readLong());
    }
}
