/// Evaluates a jsonpath over a jsonb value, on any thread. Start at [PathFunctions].
@NullMarked
package dev.mainstay.sql.function.json.path;

import org.jspecify.annotations.NullMarked;
