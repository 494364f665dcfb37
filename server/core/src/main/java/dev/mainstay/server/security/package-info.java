/// Authentication, authorization and auditing, as far as they need no running node.
///
/// - Passwords: [ScramExchange] (RFC 5802 and 7677), [LoginThrottle].
/// - TLS: [Tls], [PemFiles], [Revocations].
/// - The cluster's own authority: [CertificateAuthority], [CertificateIssuer], [JoinToken].
/// - Who may call what: [AccessControl] turns [Credentials] into a [Caller], and grants a [Right].
/// - The audit log: [Audit], [ThrottledAudit].
@NullMarked
package dev.mainstay.server.security;

import org.jspecify.annotations.NullMarked;
