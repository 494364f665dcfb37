/// Rewrites the classes of the JDK, the libraries and the product, so that they run on simulated
/// hosts. Start at `Launcher`.
@NullMarked
package dev.mainstay.simulator.rewrite;

import org.jspecify.annotations.NullMarked;
