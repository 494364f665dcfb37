package dev.mainstay.client;

import dev.mainstay.client.proto.WatchCreateRequest;

/// The options of a watch. Immutable: start from [#DEFAULT], and each method returns a modified
/// copy.
///
/// @param startRevision the first revision to deliver; 0 starts after the watch is created
/// @param returnsPrevious whether events contain the entry before the change
/// @param leavesOutPuts whether to filter out puts
/// @param leavesOutDeletes whether to filter out deletes
public record WatchOptions(
        long startRevision,
        boolean returnsPrevious,
        boolean leavesOutPuts,
        boolean leavesOutDeletes) {

    public static final WatchOptions DEFAULT = new WatchOptions(0, false, false, false);

    public WatchOptions {
        if (startRevision < 0) {
            throw new IllegalArgumentException("no such revision: " + startRevision);
        }
    }

    public WatchOptions startingAt(long revision) {
        return new WatchOptions(revision, returnsPrevious, leavesOutPuts, leavesOutDeletes);
    }

    public WatchOptions returningPrevious() {
        return new WatchOptions(startRevision, true, leavesOutPuts, leavesOutDeletes);
    }

    public WatchOptions withoutPuts() {
        return new WatchOptions(startRevision, returnsPrevious, true, leavesOutDeletes);
    }

    public WatchOptions withoutDeletes() {
        return new WatchOptions(startRevision, returnsPrevious, leavesOutPuts, true);
    }

    WatchCreateRequest request(KeyRange range) {
        var request =
                WatchCreateRequest.newBuilder()
                        .setKey(range.from().wire())
                        .setRangeEnd(range.end().wire())
                        .setPrevKv(returnsPrevious)
                        .setProgressNotify(true);
        if (leavesOutPuts) {
            request.addFilters(WatchCreateRequest.FilterType.NOPUT);
        }
        if (leavesOutDeletes) {
            request.addFilters(WatchCreateRequest.FilterType.NODELETE);
        }
        return request.build();
    }
}
