package dev.mainstay.client;

import java.util.List;

/// All changes that one revision made in the watched range. A revision is never split.
///
/// @param revision to resume after this batch, pass `revision + 1` to [WatchOptions#startingAt]
public record WatchBatch(long revision, List<WatchEvent> events) {

    public WatchBatch {
        events = List.copyOf(events);
    }
}
