/// The keys and encodings of a table's rows and index entries. Start at [TableLayout].
///
/// - Rows: [TableLayouts], [EtcdKeys], [ChildTables], and [LargeValues] for values outside their
///   rows.
/// - Index entries: [IndexKeys], [IndexRange], [IndexEntryBuilder], [IncludedValues],
///   [StoredEntries], [EntryRecords].
@NullMarked
package dev.mainstay.sql.table.layout;

import org.jspecify.annotations.NullMarked;
