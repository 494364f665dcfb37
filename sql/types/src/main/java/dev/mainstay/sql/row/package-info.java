/// The stored encodings of rows and index keys: [KeyEncoder] writes keys whose bytes sort as the
/// values do, and [RowCodec] writes rows in which a column is found without decoding the others. A
/// [LargeValue] lies outside its row, where a [LargeValueSink] has stored it. Part of the disk
/// format, which `DESIGN.md` in this folder describes.
///
/// A row's value holds all its columns. [KeyDecoder] reads keys only for scans that need no row.
@NullMarked
package dev.mainstay.sql.row;

import org.jspecify.annotations.NullMarked;
