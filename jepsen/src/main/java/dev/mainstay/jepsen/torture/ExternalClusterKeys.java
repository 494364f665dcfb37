package dev.mainstay.jepsen.torture;

import dev.mainstay.client.KeyRange;
import dev.mainstay.client.KeyValueStore;
import dev.mainstay.client.RangeOptions;
import java.util.ArrayList;
import java.util.List;

/// Manages the keys that runs write into a user's own cluster. Each run has its own prefix under
/// [#ROOT].
final class ExternalClusterKeys {

    static final String ROOT = "torture/";

    // The keys per delete. One log entry carries everything that a delete removes, and its size is
    // limited.
    private static final int PAGE = 500;
    private static final int FOLDERS_MAX = 10;

    private ExternalClusterKeys() {}

    /// Removes a run's keys, a page at a time.
    static void remove(KeyValueStore store, String folder) throws InterruptedException {
        var range = KeyRange.prefix(folder);
        while (true) {
            var found = store.getAll(range, RangeOptions.DEFAULT.keysOnly().limit(PAGE)).entries();
            if (found.size() < 2) {
                var _ = store.delete(range);
                return;
            }
            var _ = store.delete(KeyRange.between(range.from(), found.getLast().key()));
        }
    }

    /// Lists the first few run prefixes in the store. Any of them may still be in use: its run may
    /// be on another machine, and cut off from the cluster.
    static List<String> folders(KeyValueStore store) throws InterruptedException {
        var folders = new ArrayList<String>();
        var end = KeyRange.prefix(ROOT).end();
        var range = KeyRange.prefix(ROOT);
        while (folders.size() < FOLDERS_MAX) {
            var first = store.getAll(range, RangeOptions.DEFAULT.keysOnly().limit(1)).entry();
            if (first.isEmpty()) {
                return folders;
            }
            var key = first.get().key().text();
            var slash = key.indexOf('/', ROOT.length());
            var folder = slash < 0 ? key : key.substring(0, slash + 1);
            folders.add(folder);
            range = KeyRange.between(KeyRange.prefix(folder).end(), end);
        }
        return folders;
    }
}
