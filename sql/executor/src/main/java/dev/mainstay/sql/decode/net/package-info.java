/// Decodes the transactions from before format 4, which have no change log. Start at
/// [NetChangeDecoder], which only `LogicalDecoder` uses.
///
/// Unread changes of a slot are stored data, so the package stays while data of format 3 opens.
@NullMarked
package dev.mainstay.sql.decode.net;

import org.jspecify.annotations.NullMarked;
