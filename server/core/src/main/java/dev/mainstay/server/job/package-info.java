/// Runs a node's periodic background work as one list of named jobs. Start at [Jobs].
@NullMarked
package dev.mainstay.server.job;

import org.jspecify.annotations.NullMarked;
