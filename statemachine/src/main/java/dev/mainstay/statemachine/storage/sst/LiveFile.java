package dev.mainstay.statemachine.storage.sst;

import java.nio.file.Path;

/// What RocksDB's manifest says about a table file.
///
/// @param first the least key, also of range tombstones
/// @param last the greatest key, also of range tombstones
/// @param sequence the least sequence number. An ingested file stores 0 in its place
public record LiveFile(Path path, byte[] first, byte[] last, long sequence) {}
