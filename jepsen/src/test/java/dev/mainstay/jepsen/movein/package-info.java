/// Tests `mainstay move-in` from outside, against a real PostgreSQL.
@NullMarked
package dev.mainstay.jepsen.movein;

import org.jspecify.annotations.NullMarked;
