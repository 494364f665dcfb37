/// Runs SQL on a node. [SqlServer] connects the engine to the gateway and to the PostgreSQL port,
/// and runs the leader's background work for tables.
@NullMarked
package dev.mainstay.server.sql;

import org.jspecify.annotations.NullMarked;
