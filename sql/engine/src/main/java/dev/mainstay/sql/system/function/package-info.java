/// The SQL functions about the catalog: definitions as SQL, names, comments, privileges, sizes and
/// statistics. Start at [CatalogFunctions].
@NullMarked
package dev.mainstay.sql.system.function;

import org.jspecify.annotations.NullMarked;
