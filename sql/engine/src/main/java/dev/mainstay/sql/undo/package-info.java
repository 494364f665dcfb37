/// The procedures that undo a mistake: `ha.rewind_table` and `ha.undrop_table`. Start at
/// [SessionUndo], and then read [Rewind] and [Undrop].
///
/// - What both share: [UndoContext], [PastRows], [PastSequences], [SequenceUses].
/// - What still differs afterwards: [CatalogComparison], [TableParts].
/// - A dropped table and the SQL that makes it again: [DroppedTable], [TableScript], [GrantScript].
///
/// `DESIGN.md` in this folder has the invariants, and the reasons for them.
@NullMarked
package dev.mainstay.sql.undo;

import org.jspecify.annotations.NullMarked;
