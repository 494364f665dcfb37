package dev.mainstay.sql.txn;

import java.util.function.ToIntFunction;

/// On which members a commit must be, besides the majority that has it on disk.
///
/// @param isAny whether any `count` of those named will do; else those of the lowest numbers that
///   answer
/// @param count 0 is a majority of all
/// @param priorities of members by their names, from 1; 0 is not named
/// @param isApplied whether queries there must show it; else it must be on their disks
public record SyncStandbyRule(
        boolean isAny, int count, ToIntFunction<String> priorities, boolean isApplied) {}
