/// The TLS of a running node: which certificates it shows and accepts, and how the certificate
/// authority and its revocations reach every member.
@NullMarked
package dev.mainstay.server.trust;

import org.jspecify.annotations.NullMarked;
