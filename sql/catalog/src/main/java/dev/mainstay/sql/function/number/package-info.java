/// Functions over numbers: arithmetic, casts, powers and logarithms, trigonometry, series.
@NullMarked
package dev.mainstay.sql.function.number;

import org.jspecify.annotations.NullMarked;
