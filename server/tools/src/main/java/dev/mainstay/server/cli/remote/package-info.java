/// How commands talk to a running node: [RemoteAdmin] over gRPC, with [ConnectionOptions] and
/// [ConnectionErrors]; [NodeReport] over HTTP.
@NullMarked
package dev.mainstay.server.cli.remote;

import org.jspecify.annotations.NullMarked;
