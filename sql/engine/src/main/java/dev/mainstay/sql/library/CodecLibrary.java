package dev.mainstay.sql.library;

import dev.mainstay.sql.type.Codecs;
import dev.mainstay.sql.type.json.JsonCodecs;
import dev.mainstay.sql.type.json.path.JsonPathCodec;
import dev.mainstay.sql.type.search.TsQueryCodec;
import dev.mainstay.sql.type.search.TsVectorCodec;
import dev.mainstay.sql.type.time.TimeCodecs;

/// Registers the codecs of the subpackages of `sql.type`.
public final class CodecLibrary implements Codecs.Library {

    @Override
    public void register(Codecs codecs) {
        JsonCodecs.register(codecs);
        codecs.add("jsonpath_in", new JsonPathCodec());
        TimeCodecs.register(codecs);
        codecs.add("tsvectorin", new TsVectorCodec()).add("tsqueryin", new TsQueryCodec());
    }
}
