/// The closed sets that several stages share, as enums. PostgreSQL's catalogs show most of them as
/// one letter, such as `relkind` and `contype`. Code compares the constants; the letters
/// ([LetterCode]) are for stored descriptors, the seeds and the rows of `pg_catalog`.
///
/// [Copyable] is here because the records of all stages use it.
@NullMarked
package dev.mainstay.sql.kind;

import org.jspecify.annotations.NullMarked;
