/// etcd's JSON gateway, `/version` and `/health`, served on the gRPC port. Start at [JsonGateway];
/// [PortUnification] tells the two protocols apart by a connection's first bytes. The package only
/// translates, and leaves the meaning of calls to the services.
///
/// Each connection runs on its Netty event loop, which never blocks. Responses arrive on any thread
/// and are handed to that loop.
@NullMarked
package dev.mainstay.server.kv.json;

import org.jspecify.annotations.NullMarked;
