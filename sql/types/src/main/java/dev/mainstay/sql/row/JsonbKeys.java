package dev.mainstay.sql.row;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.Json;

/// Encodes jsonb values as sortable bytes: a byte for the kind, then a scalar's value, or a
/// container's size and its parts.
final class JsonbKeys {

    private JsonbKeys() {}

    static void write(KeyBuilder sink, Json json, Collator collator) {
        if (json instanceof Json.Array array && array.size() == 0) {
            // PostgreSQL sorts an outermost empty array before all scalars.
            sink.int1(0);
        } else {
            value(sink, json, collator);
        }
    }

    private static void value(KeyBuilder sink, Json json, Collator collator) {
        Interrupts.check();
        switch (json) {
            case Json.Null _ -> sink.int1(1);
            case Json.Text(var text) -> CollatedKeys.write(sink.int1(2), text, collator);
            case Json.Numeral(var number) -> NumericKeys.write(sink.int1(3), number);
            case Json.Bool(var isTrue) -> sink.int1(4).int1(isTrue ? 1 : 0);
            case Json.Array(var elements) -> {
                sink.int1(5).int4(elements.size());
                for (var element : elements) {
                    value(sink, element, collator);
                }
            }
            case Json.Members members -> {
                var keys = members.keys();
                var values = members.values();
                sink.int1(6).int4(keys.length);
                for (int i = 0; i < keys.length; i++) {
                    CollatedKeys.write(sink, keys[i], collator);
                    value(sink, values[i], collator);
                }
            }
        }
    }
}
