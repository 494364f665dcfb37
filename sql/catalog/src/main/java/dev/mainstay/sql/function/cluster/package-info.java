/// Functions about the cluster: members, log positions, recovery, replication slots, committed
/// changes, and undoing them.
@NullMarked
package dev.mainstay.sql.function.cluster;

import org.jspecify.annotations.NullMarked;
