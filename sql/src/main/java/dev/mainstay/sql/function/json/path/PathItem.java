package dev.mainstay.sql.function.json.path;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.function.format.StandardDateTime;
import dev.mainstay.sql.type.Json;

/// What a path gives: a JSON value, or a moment that `datetime()` made and JSON has no type for.
sealed interface PathItem {

    record Value(Json json) implements PathItem {}

    record DateTime(StandardDateTime moment) implements PathItem {}

    static PathItem of(Json json) {
        Interrupts.check();
        return new Value(json);
    }
}
