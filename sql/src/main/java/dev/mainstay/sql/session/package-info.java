/// One SQL session: its settings, its transaction, prepared statements, portals, cursors and COPY.
/// It knows no network: answers go to a [SessionClient].
///
/// [Session] takes what a client asks for, [Engine] is what it needs of parser, planner, executor
/// and DDL, [Sessions] is what the sessions of a node share. A session belongs to one thread; only
/// cancelling and ending it comes from others.
@NullMarked
package dev.mainstay.sql.session;

import org.jspecify.annotations.NullMarked;
