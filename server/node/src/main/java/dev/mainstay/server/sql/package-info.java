/// Runs SQL on a node. [SqlServer] connects the engine to the gateway and to the PostgreSQL port.
/// [SqlUpkeep] runs the background work, and [MemberRequestHandler] answers the other members.
@NullMarked
package dev.mainstay.server.sql;

import org.jspecify.annotations.NullMarked;
