package dev.mainstay.sql.spill;

import org.jspecify.annotations.Nullable;

/// One version of a key in a [SpillMap].
///
/// @param tag a number of the map's user that is not negative. A search tests tags without reading
///   values
@SuppressWarnings("ArrayRecordComponent")
public record Version(long tag, byte @Nullable [] value) {}
