/// PostgreSQL's wire protocol, version 3: translates between a TCP port and `sql.session`.
///
/// [PgPort] accepts connections. A [PgConnection] logs its client in, and its [MessageLoop] reads a
/// message, runs it through [MessageDispatcher] and writes the results through [PgClient]. That
/// work runs on a platform thread, because virtual threads that compute would starve the others. An
/// idle connection has no such thread. The bytes pass [ClientSocket], and [TlsTransport] or only
/// [TcpTransport].
@NullMarked
package dev.mainstay.server.pgwire;

import org.jspecify.annotations.NullMarked;
