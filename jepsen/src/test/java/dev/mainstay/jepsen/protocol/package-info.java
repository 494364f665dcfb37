/// Random protocol messages from a seed, whose answers must be those of PostgreSQL.
@NullMarked
package dev.mainstay.jepsen.protocol;

import org.jspecify.annotations.NullMarked;
