package dev.mainstay.sql.txn.store;

import java.util.function.ToIntFunction;

/// Which standbys must have a commit, in addition to the majority that has it on disk. Mirrors
/// `synchronous_standby_names`.
///
/// @param isAny ANY: any `count` of the named members suffice. Otherwise FIRST: the responding
///   members with the lowest priority numbers
/// @param count how many; 0 for a majority of all members
/// @param priorities the priority of a member by its name, from 1; 0 if it is not named
/// @param isApplied whether the standbys must have applied the commit, not just stored it
public record SyncStandbyRule(
        boolean isAny, int count, ToIntFunction<String> priorities, boolean isApplied) {}
