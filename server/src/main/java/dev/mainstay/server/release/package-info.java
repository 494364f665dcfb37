/// Which release and which build a node runs: [Build]. [UnsignJars] and [RepackJars] are steps of
/// the build.
@NullMarked
package dev.mainstay.server.release;

import org.jspecify.annotations.NullMarked;
