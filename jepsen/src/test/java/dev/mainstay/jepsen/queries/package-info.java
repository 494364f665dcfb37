/// Random tables and statements from a seed, run on PostgreSQL and on Mainstay side by side.
@NullMarked
package dev.mainstay.jepsen.queries;

import org.jspecify.annotations.NullMarked;
