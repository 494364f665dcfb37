/// Black-box tests in which Mainstay subscribes to a PostgreSQL.
@NullMarked
package dev.mainstay.jepsen.subscription;

import org.jspecify.annotations.NullMarked;
