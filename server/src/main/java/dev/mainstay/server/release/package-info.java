/// Which release and which build a node runs: [Build]. [RepackJars] is a step of packaging.
@NullMarked
package dev.mainstay.server.release;

import org.jspecify.annotations.NullMarked;
