/// Functions about the calling session and the other sessions of its node: settings, signals,
/// advisory locks and sequences.
@NullMarked
package dev.mainstay.sql.function.session;

import org.jspecify.annotations.NullMarked;
