/// PostgreSQL's wire protocol, version 3: translates between a TCP port and `sql.session`.
///
/// [PgPort] accepts connections. Each [PgConnection] has one thread that reads a message, runs it
/// through [MessageDispatcher] and writes the results through [PgClient]. The threads are platform
/// threads, because virtual threads that compute would starve the others.
@NullMarked
package dev.mainstay.server.pgwire;

import org.jspecify.annotations.NullMarked;
