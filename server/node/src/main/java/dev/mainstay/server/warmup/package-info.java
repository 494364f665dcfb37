/// Has the JVM compile a leader's code before clients need it. [IdleWarmup] runs transactions on a
/// [ScratchNode], whose log is a [ScratchLog].
@NullMarked
package dev.mainstay.server.warmup;

import org.jspecify.annotations.NullMarked;
