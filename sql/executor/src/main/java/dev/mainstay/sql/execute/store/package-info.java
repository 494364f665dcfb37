/// Containers for the rows and keys of a running statement: on the heap up to a limit, then in
/// temporary files. They know values and their types, but neither plans nor expressions. Start at
/// [RowStore], [RowSorter], [KeyTable] and [KeySet].
@NullMarked
package dev.mainstay.sql.execute.store;

import org.jspecify.annotations.NullMarked;
