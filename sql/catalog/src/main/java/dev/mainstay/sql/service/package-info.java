/// The interfaces through which SQL functions and system views reach their session, their node and
/// the cluster. Start at [SessionServices], which lists those that `sql.session` implements, and
/// [EngineServices], which lists those of the engine and the server. [MemberRequest] lists what
/// members ask each other.
@NullMarked
package dev.mainstay.sql.service;

import org.jspecify.annotations.NullMarked;
