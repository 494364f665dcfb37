/// Computes the rows of the system relations in `pg_catalog` and `ha` from the catalog snapshot,
/// the seeds and the cluster's state. Nothing here is stored, and all of it is thread-safe. Start
/// at [SystemCatalog].
///
/// Objects that exist only in PostgreSQL's own storage (TOAST tables, indexes of system tables,
/// internal triggers) have no rows.
@NullMarked
package dev.mainstay.sql.system;

import org.jspecify.annotations.NullMarked;
