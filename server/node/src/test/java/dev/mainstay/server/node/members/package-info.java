/// Tests of clusters with a member that is busy, full, restarted or lost.
@NullMarked
package dev.mainstay.server.node.members;

import org.jspecify.annotations.NullMarked;
