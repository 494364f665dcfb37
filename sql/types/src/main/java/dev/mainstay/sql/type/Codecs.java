package dev.mainstay.sql.type;

import java.util.HashMap;
import java.util.Map;
import java.util.ServiceLoader;

/// The registry of the built-in types' codecs. The key is the name of PostgreSQL's input function
/// (`typinput`, such as `int4in`).
///
/// Each area registers its codecs in a class with a static `register(Codecs)`, which a [Library]
/// calls.
public final class Codecs {

    private static final Map<String, Codec> ALL = all();

    private final Map<String, Codec> byInput = new HashMap<>();

    private Codecs() {}

    private static Map<String, Codec> all() {
        var codecs = new Codecs();
        ScalarCodecs.register(codecs);
        var libraries = ServiceLoader.load(Library.class, Codecs.class.getClassLoader());
        libraries.forEach(library -> library.register(codecs));
        return Map.copyOf(codecs.byInput);
    }

    /// Registers the codecs of other packages. Found by `ServiceLoader`.
    public interface Library {
        void register(Codecs codecs);
    }

    /// Returns the codec of a base type. For an unimplemented type the codec throws 0A000.
    static Codec of(String inputFunction, String type) {
        var codec = ALL.get(inputFunction);
        return codec == null ? new UnsupportedCodec(type) : codec;
    }

    public Codecs add(String inputFunction, Codec codec) {
        if (byInput.put(inputFunction, codec) != null) {
            throw new IllegalStateException("two codecs for " + inputFunction);
        }
        return this;
    }
}
