/// The version and the commit of this build: [Build].
@NullMarked
package dev.mainstay.server.release;

import org.jspecify.annotations.NullMarked;
