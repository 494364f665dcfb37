/// Which release and which build a node runs: [Build].
@NullMarked
package dev.mainstay.server.release;

import org.jspecify.annotations.NullMarked;
