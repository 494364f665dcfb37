/// Functions over ranges and multiranges.
@NullMarked
package dev.mainstay.sql.function.range;

import org.jspecify.annotations.NullMarked;
