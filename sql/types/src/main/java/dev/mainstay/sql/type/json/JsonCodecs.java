package dev.mainstay.sql.type.json;

import dev.mainstay.sql.type.Codecs;

/// The codecs of json and jsonb.
public final class JsonCodecs {

    private JsonCodecs() {}

    public static void register(Codecs codecs) {
        codecs.add("json_in", new JsonCodec()).add("jsonb_in", new JsonbCodec());
    }
}
