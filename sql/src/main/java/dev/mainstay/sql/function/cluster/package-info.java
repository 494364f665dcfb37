/// Functions about the cluster: members, log positions, recovery, replication slots and committed
/// changes.
@NullMarked
package dev.mainstay.sql.function.cluster;

import org.jspecify.annotations.NullMarked;
