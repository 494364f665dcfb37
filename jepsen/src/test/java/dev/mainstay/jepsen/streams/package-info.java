/// Random transactions from a seed, whose decoded changes must be those of PostgreSQL.
@NullMarked
package dev.mainstay.jepsen.streams;

import org.jspecify.annotations.NullMarked;
