package dev.mainstay.server.movein;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Tells which transactions a snapshot of the source shows. An id is kept with the 32 bits that
/// logical decoding reports.
///
/// @param xmax the first id that had not ended
/// @param running the lower ids that had not ended
record SourceSnapshot(int xmax, Set<Integer> running) {

    /// @param endLsn the end of the transaction's commit in the WAL
    record Commit(long xid, String endLsn) {}

    /// Parses the result of `pg_current_snapshot()`.
    static SourceSnapshot parse(String text) {
        var ids = Arrays.stream(text.split("[:,]")).map(id -> (int) Long.parseLong(id)).toList();
        return new SourceSnapshot(ids.get(1), ids.stream().skip(2).collect(Collectors.toSet()));
    }

    /// Returns an LSN such that the snapshot shows exactly the commits before it. Returns null if
    /// there is none, because a commit became visible before an earlier one.
    ///
    /// @param commits in the order of the WAL
    @Nullable String lsnAmong(List<Commit> commits) {
        var shown = commits.stream().takeWhile(this::shows).toList();
        if (commits.stream().skip(shown.size()).anyMatch(this::shows)) {
            return null;
        }
        return shown.isEmpty() ? "0/1" : shown.getLast().endLsn;
    }

    private boolean shows(Commit commit) {
        int xid = (int) commit.xid;
        return xid - xmax < 0 && !running.contains(xid);
    }
}
