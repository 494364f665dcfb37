/// The gRPC services for operators and joining hosts: members, switchover and digests
/// ([AdminService]), and certificates ([JoinService], [AuthoritySharing]). [TextCalls] carries the
/// calls about sites.
@NullMarked
package dev.mainstay.server.admin;

import org.jspecify.annotations.NullMarked;
