/// Tests of SQL over gRPC, and through a follower of a cluster.
@NullMarked
package dev.mainstay.server.node.sql;

import org.jspecify.annotations.NullMarked;
