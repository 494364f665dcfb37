/// Reads RocksDB's table files directly, for long scans. A step of RocksDB's iterator costs several
/// times as much as a row of this package.
///
/// [dev.mainstay.statemachine.storage.sst.SstScan] merges runs of files. Whatever this package does
/// not know or cannot verify is an `IOException`, after which the caller asks RocksDB.
@NullMarked
package dev.mainstay.statemachine.storage.sst;

import org.jspecify.annotations.NullMarked;
