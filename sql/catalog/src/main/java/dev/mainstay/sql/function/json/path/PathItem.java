package dev.mainstay.sql.function.json.path;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.function.format.StandardDateTime;
import dev.mainstay.sql.type.Json;

/// An item that a path yields: a JSON value, or a date or time from `datetime()`, for which JSON
/// has no type.
sealed interface PathItem {

    record Value(Json json) implements PathItem {}

    record DateTime(StandardDateTime moment) implements PathItem {}

    static PathItem of(Json json) {
        Interrupts.check();
        return new Value(json);
    }
}
