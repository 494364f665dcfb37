/// The functions and operators of json and jsonb. Start at [JsonFunctions]. They may run on any
/// thread.
@NullMarked
package dev.mainstay.sql.function.json;

import org.jspecify.annotations.NullMarked;
