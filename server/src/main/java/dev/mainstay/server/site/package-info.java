/// A second site: promoting a standby cluster, switching between the sites, and fencing an old
/// primary. `server.follow` does the replication.
///
/// - [ForkImages] sets a fenced state back, and saves a diverged one.
@NullMarked
package dev.mainstay.server.site;

import org.jspecify.annotations.NullMarked;
