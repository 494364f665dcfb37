/// The SQL load of warm-ups, in a node and in the build: [TypicalTransactions], which a
/// [WireClient] sends.
@NullMarked
package dev.mainstay.server.warmup.client;

import org.jspecify.annotations.NullMarked;
