/// `pg_catalog`, computed: the rows of PostgreSQL's system relations from the catalog's snapshot
/// and from the seeds, and the definitions of its system views. Nothing here is stored; any thread.
///
/// Where PostgreSQL lists what only its own storage has (toast tables, indexes of system tables,
/// internal triggers), there are no rows.
@NullMarked
package dev.mainstay.sql.system;

import org.jspecify.annotations.NullMarked;
