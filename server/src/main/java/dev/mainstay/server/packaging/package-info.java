/// Prepares the jars of the libraries for a package and for the class cache. No node runs this
/// code.
@NullMarked
package dev.mainstay.server.packaging;

import org.jspecify.annotations.NullMarked;
