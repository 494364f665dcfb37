/// Functions about the catalog: definitions as SQL, names, comments, privileges, sizes.
@NullMarked
package dev.mainstay.sql.system.function;

import org.jspecify.annotations.NullMarked;
