/// Makes the data directory of a new cluster from a backup, or from the only survivor of a lost
/// majority.
@NullMarked
package dev.mainstay.server.restore;

import org.jspecify.annotations.NullMarked;
