/// The TLS of a running node: which certificates it presents and accepts, and how the certificate
/// authority and its revocations reach every member. Start at [ConfiguredTls].
@NullMarked
package dev.mainstay.server.trust;

import org.jspecify.annotations.NullMarked;
