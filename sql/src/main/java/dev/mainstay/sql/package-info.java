/// Wires the stages of the SQL engine together for `sql.session`: parser, analyzer, planner,
/// executor and DDL. Start at [SqlEngine]; the other classes are its adapters and caches.
@NullMarked
package dev.mainstay.sql;

import org.jspecify.annotations.NullMarked;
