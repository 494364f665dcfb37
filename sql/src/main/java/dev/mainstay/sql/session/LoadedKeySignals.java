package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.txn.LoadLocks;
import dev.mainstay.sql.txn.owner.LoadedKeys;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tells all members where a converting `EmptyTableLoad` keeps its [LoadedKeys]. A request is a
/// verb, followed by pairs of storage numbers: an index's own, and that of its loaded keys.
public final class LoadedKeySignals {

    private static final String ADD = "add-loaded-keys";
    private static final String WITHDRAW = "withdraw-loaded-keys";

    private final SessionContext context;
    private final Map<Integer, Integer> storages = new HashMap<>();

    /// Whether writers find all their conflicts with the loaded rows by looking up unique keys.
    private boolean areKeysEnough = true;

    /// @param loaded the table's descriptor with the new storage
    public LoadedKeySignals(SessionContext context, Relation table, Relation loaded) {
        this.context = context;
        for (int i = 0; i < table.indexes().size(); i++) {
            var own = table.indexes().get(i);
            var copy = loaded.indexes().get(i);
            if (own.isUnique()) {
                storages.put(storage(table, own), storage(loaded, copy));
                // New storage may have a newer form of keys.
                areKeysEnough &= own.isValid() && own.parts().equals(copy.parts());
            }
            areKeysEnough &= !own.isExclusion();
        }
    }

    private static int storage(Relation table, Index index) {
        return index.holdsRows() ? table.storage() : index.storage();
    }

    /// Returns true if the writers on every member now wait for the loaded keys. Either way the
    /// caller must call [#withdraw].
    public boolean tryAdd() {
        if (!areKeysEnough) {
            return false;
        }
        new LoadLocks(context.transaction()).storeKeys(storages.values());
        return send(ADD);
    }

    public void withdraw() {
        if (areKeysEnough) {
            var _ = send(WITHDRAW);
        }
    }

    /// Returns whether every member has confirmed the request.
    private boolean send(String verb) {
        var request = new StringBuilder(verb);
        storages.forEach(
                (own, loaded) -> request.append(' ').append(own).append(' ').append(loaded));
        var _ = handle(context.node, request.toString());
        var bytes = request.toString().getBytes(StandardCharsets.UTF_8);
        return context.engineServices.cluster().askSessions(bytes).values().stream()
                .allMatch(reply -> reply.length > 0 && !MemberRows.decode(reply).isEmpty());
    }

    public static boolean isRequest(String question) {
        return question.startsWith(ADD) || question.startsWith(WITHDRAW);
    }

    /// Serves a request, and confirms it with a row. Any thread.
    public static List<Map<String, @Nullable Object>> handle(Sessions sessions, String question) {
        var keys = sessions.transactions().lockOwners().loadedKeys;
        var words = question.split(" ", -1);
        for (int i = 1; i + 1 < words.length; i += 2) {
            int own = Integer.parseInt(words[i]);
            int loaded = Integer.parseInt(words[i + 1]);
            if (words[0].equals(ADD)) {
                keys.add(own, loaded);
            } else {
                keys.withdraw(own, loaded);
            }
        }
        return List.of(Map.of("done", true));
    }
}
