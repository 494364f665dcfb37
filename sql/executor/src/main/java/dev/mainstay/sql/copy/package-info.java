/// COPY's text, CSV and binary formats, read from and written to byte streams. The package knows
/// values and types, but neither tables nor sessions. Start at [CopyReader] and [CopyWriter]. A
/// large value leaves as [ByteSlices].
@NullMarked
package dev.mainstay.sql.copy;

import org.jspecify.annotations.NullMarked;
