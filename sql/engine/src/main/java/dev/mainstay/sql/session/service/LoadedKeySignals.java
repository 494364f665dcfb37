package dev.mainstay.sql.session.service;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.service.MemberRequest;
import dev.mainstay.sql.session.MemberRows;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.txn.LoadLocks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tells all members where a converting `EmptyTableLoad` keeps its [LoadedKeys].
public final class LoadedKeySignals {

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
        return send(true);
    }

    public void withdraw() {
        if (areKeysEnough) {
            var _ = send(false);
        }
    }

    /// Returns whether every member has confirmed the request.
    private boolean send(boolean isAdded) {
        var request = new MemberRequest.LoadedKeys(isAdded, storages);
        var _ = handle(context.node, request);
        return context.engineServices.cluster().ask(request).values().stream()
                .noneMatch(reply -> MemberRows.decode(reply).isEmpty());
    }

    /// Serves a request, and confirms it with a row. Any thread.
    public static List<Map<String, @Nullable Object>> handle(
            Sessions sessions, MemberRequest.LoadedKeys request) {
        var keys = sessions.transactions().lockOwners().loadedKeys;
        request.storages().forEach(request.isAdded() ? keys::add : keys::withdraw);
        return List.of(Map.of("done", true));
    }
}
