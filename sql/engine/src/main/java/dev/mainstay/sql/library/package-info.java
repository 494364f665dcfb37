/// Lists every area of built-in functions ([FunctionLibrary]) and types ([CodecLibrary]), one line
/// each. `sql.function` and `sql.type` find the lists by `ServiceLoader`, so they do not depend on
/// the packages that are built on them.
@NullMarked
package dev.mainstay.sql.library;

import org.jspecify.annotations.NullMarked;
