package dev.mainstay.consensus;

import java.nio.ByteBuffer;
import java.util.List;

/// One committed log entry: a batch of commands, and the [EntryClock] (microseconds since 1970)
/// when it built the entry. The buffers are read-only and stay valid.
public record Entry(LogPosition at, long leaderMicros, List<ByteBuffer> commands) {

    public Entry {
        commands = List.copyOf(commands);
    }
}
