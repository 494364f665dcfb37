/// SQL over gRPC: translates between `sql.proto` and `sql.session`, under the SQL port's rules.
///
/// [SqlService] starts a [CallSession] for each call. The event loop only passes bytes and signals
/// to the call's [CallStream]. A SQL thread logs the client in ([CallLogin]), runs each request
/// ([RequestRunner]) and writes its results ([ResponseWriter]). An idle call has no thread.
@NullMarked
package dev.mainstay.server.sql.grpc;

import org.jspecify.annotations.NullMarked;
