package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.command.Result;
import dev.mainstay.statemachine.feed.RevisionChanges;
import dev.mainstay.statemachine.mvcc.StateMetadata;
import java.util.List;
import java.util.SortedMap;

/// What applying one entry gives, once its batch is written: results in the order of the commands,
/// changes in the order of their revisions, the marks after it, and the leases that began or ended.
///
/// @param changesSettings whether a replicated setting was written
/// @param changesDefinitions whether a [definition][Keyspace#isDefinition] may have another record
/// @param leases seconds to live by lease, or [#ENDED]
public record Applied(
        List<Result> results,
        List<RevisionChanges> revised,
        StateMetadata marks,
        boolean changesSettings,
        boolean changesDefinitions,
        SortedMap<Long, Long> leases) {

    public static final long ENDED = -1;
}
