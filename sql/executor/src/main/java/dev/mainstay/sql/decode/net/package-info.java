/// Decodes the transactions from before format 4, which have no change log. Start at
/// [NetChangeDecoder], which only `LogicalDecoder` uses.
///
/// The package can be deleted when no supported release can leave such transactions to a slot. With
/// it go the notes that writers leave for it until an upgrade ends: `StorageChange` and
/// `BeforeImages`.
@NullMarked
package dev.mainstay.sql.decode.net;

import org.jspecify.annotations.NullMarked;
