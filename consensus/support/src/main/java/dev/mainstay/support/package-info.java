/// What every module needs for waiting: a [Deadline] ends a wait, and a [Backoff] spaces its
/// attempts. [Threads] makes the threads that a [ThreadOwner] joins, and a [BoundedCall] limits the
/// wait for a call that may hang. [LsnText] and [MessageDigests] serve both the engine and the
/// server. The module's test jar holds the support that all tests share. Tests can end a node at a
/// [CrashPoint], and cut it off with a [NetworkPartition].
@NullMarked
package dev.mainstay.support;

import org.jspecify.annotations.NullMarked;
