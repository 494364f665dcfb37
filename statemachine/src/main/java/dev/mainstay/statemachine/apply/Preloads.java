package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.mvcc.Key;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Names the rows that a follower reads into its cache while it syncs their entry to its log. On
/// the leader, the transaction itself has read them. Any thread.
public final class Preloads {
    /// Decoding a larger command could take longer than the sync.
    private static final int COMMAND_BYTES_MAX = 64 << 10;

    private Preloads() {}

    /// Returns the keys that a command writes, if it is a SQL commit, without those of large rows.
    public static List<Key> of(ByteBuffer command) {
        if (command.remaining() > COMMAND_BYTES_MAX || !CommandCodec.isCommit(command)) {
            return List.of();
        }
        var keys = new ArrayList<Key>();
        for (var write : ((Command.Commit) CommandCodec.decode(command)).writes()) {
            if (!(write instanceof Command.Write.Put put)
                    || VersionCache.isSmallRow(put.key(), put.value())) {
                keys.add(write.key());
            }
        }
        return keys;
    }
}
