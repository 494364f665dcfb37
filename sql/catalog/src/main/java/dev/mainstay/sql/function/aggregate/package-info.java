/// The built-in aggregates, each with one transition state per group. Start at
/// [AggregateFunctions].
@NullMarked
package dev.mainstay.sql.function.aggregate;

import org.jspecify.annotations.NullMarked;
