/// Change data capture (`ha.changes`) and replication slots, read from the store's history. Start
/// at [ChangeReader] and [SlotStore]. Logical decoding, in `decode`, shares [HistoryReader].
///
/// A reader keeps only its position. Each batch is read from a new view, so that a slow client
/// holds neither memory nor old files.
///
/// `DESIGN.md` in this folder has the invariants, and the reasons for them.
@NullMarked
package dev.mainstay.sql.change;

import org.jspecify.annotations.NullMarked;
