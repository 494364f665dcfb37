package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.CommandResult;
import dev.mainstay.statemachine.feed.RevisionChanges;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.StateMetadata;
import java.util.List;
import java.util.SortedMap;

/// The effects of one applied entry: the results in command order, the changes in revision order,
/// the new metadata, and the leases that were granted or ended.
///
/// @param changesSettings whether a replicated setting was written
/// @param changesDefinitions whether a [definition][Keyspace#isDefinition] may have changed
/// @param commitsIntents whether a large transaction has committed, whose intents `revised` omits
/// @param leases the TTL in seconds by lease id, or [#ENDED]
public record AppliedEntry(
        List<CommandResult> results,
        List<RevisionChanges> revised,
        StateMetadata metadata,
        boolean changesSettings,
        boolean changesDefinitions,
        boolean commitsIntents,
        SortedMap<Long, Long> leases) {

    public static final long ENDED = -1;

    /// Returns whether the entry may have written a key of [CatalogPrefix#MOVED_ROW].
    public boolean mayMoveRows() {
        for (var revision : revised) {
            for (var change : revision.changes()) {
                var key = change.key().bytes();
                if (key.length > 1
                        && key[0] == Keyspace.CATALOG
                        && key[1] == CatalogPrefix.MOVED_ROW) {
                    return true;
                }
            }
        }
        return commitsIntents;
    }
}
