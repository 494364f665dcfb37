/// The syntax tree of SQL/JSON paths ([JsonPath]), with its parser and writer.
/// `sql.function.json.path` evaluates paths. The code may run on any thread.
@NullMarked
package dev.mainstay.sql.type.json.path;

import org.jspecify.annotations.NullMarked;
