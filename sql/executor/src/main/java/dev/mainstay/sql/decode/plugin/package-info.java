/// The output plugins of logical decoding, and what a [TransactionDecoder] passes to them. Start at
/// [OutputPlugin].
///
/// - Their input: [RowChange], [DecodedTable], [DecodedCatalog], [DecodedCatalogs], [PluginOption].
/// - The plugins: [PgOutput], [TestDecoding].
/// - Their output: [MessageBuilder], [MessageQueue].
@NullMarked
package dev.mainstay.sql.decode.plugin;

import org.jspecify.annotations.NullMarked;
