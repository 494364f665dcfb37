/// Array and enum functions, and the set-returning functions over arrays and series. Start at
/// [ArrayFunctions].
@NullMarked
package dev.mainstay.sql.function.array;

import org.jspecify.annotations.NullMarked;
