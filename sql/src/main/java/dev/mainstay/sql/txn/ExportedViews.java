package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The states that open transactions of this node have exported, for others that shall see the
/// same. Any thread.
final class ExportedViews {

    private static final Pattern NAME = Pattern.compile("[0-9A-F]{8,16}-[0-9A-F]{8}-1");

    /// Guarded by `this`, by their names.
    private final Map<String, SharedView> exported = new HashMap<>();

    /// Begins anywhere, so that other nodes give other names.
    private int count = ThreadLocalRandom.current().nextInt();

    static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    /// Answers the name, in PostgreSQL's form.
    synchronized String add(SharedView view) {
        exported.values().removeIf(ExportedViews::isOver);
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

    /// Null if there is none of this name, or if its transaction is over.
    synchronized @Nullable ReadView find(String name) {
        var view = exported.get(name);
        return view == null ? null : view.join();
    }
}
