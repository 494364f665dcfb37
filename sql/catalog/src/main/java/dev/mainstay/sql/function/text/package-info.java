/// Functions over text, bytea and bit strings: substrings, case, padding, quoting, `format`,
/// encodings, digests and LIKE.
@NullMarked
package dev.mainstay.sql.function.text;

import org.jspecify.annotations.NullMarked;
