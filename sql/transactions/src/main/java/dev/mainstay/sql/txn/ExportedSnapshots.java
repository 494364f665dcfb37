package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.store.SharedView;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The snapshots that open transactions of this node have exported with `pg_export_snapshot()`.
/// Thread-safe.
final class ExportedSnapshots {

    private static final Pattern NAME = Pattern.compile("[0-9A-F]{8,16}-[0-9A-F]{8}-1");

    /// By snapshot name. Guarded by `this`.
    private final Map<String, SharedView> exported = new HashMap<>();

    /// Starts at random, so that different nodes generate different names.
    private int count = ThreadLocalRandom.current().nextInt();

    static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    /// Registers a snapshot and returns its name, in PostgreSQL's format.
    synchronized String add(SharedView view) {
        exported.values().removeIf(ExportedSnapshots::isOver);
        count++;
        var name = "%08X-%08X-1".formatted(view.owner().position().revision(), count);
        exported.put(name, view);
        return name;
    }

    private static boolean isOver(SharedView view) {
        var joined = view.join();
        if (joined != null) {
            joined.close();
        }
        return joined == null;
    }

    /// Returns the named snapshot, or null if there is none or its transaction has ended.
    synchronized @Nullable ReadView find(String name) {
        var view = exported.get(name);
        return view == null ? null : view.join();
    }
}
