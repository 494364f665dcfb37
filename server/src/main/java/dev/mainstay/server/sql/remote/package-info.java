/// What SQL on a node that does not lead needs of the one that does: locks and the values of
/// sequences. One stream between the two carries it all; when it breaks, the locks are free.
@NullMarked
package dev.mainstay.server.sql.remote;

import org.jspecify.annotations.NullMarked;
