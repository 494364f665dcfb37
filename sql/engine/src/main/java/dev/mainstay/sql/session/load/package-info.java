/// The history of the members' load, for `ha.load_history` and `ha.load_by_minute`.
///
/// The history is not in the replicated log: an idle cluster would never stop writing, and nothing
/// could be recorded without a majority. Each node measures itself ([LoadMeter]), fetches the
/// samples of the other members, and keeps all of them in files of a fixed size ([LoadHistory],
/// [SampleRing]). So a member's history outlives it. The files are not synced, and a node runs on
/// without them if they cannot be written.
///
/// [StatementProfile] is the history of one statement. Like `pg_stat_statements`, it is kept only
/// in the memory of the node that has run the statement.
@NullMarked
package dev.mainstay.sql.session.load;

import org.jspecify.annotations.NullMarked;
