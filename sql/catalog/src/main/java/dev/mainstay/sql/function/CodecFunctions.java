package dev.mainstay.sql.function;

import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.TypeNames;
import dev.mainstay.sql.type.Types;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Exposes the types' input, output and send functions to SQL: `int4in`, `int4out`, `int8send`,
/// `uuid_send`.
final class CodecFunctions {

    /// Input functions that need the target type as an argument, and are not registered.
    private static final Set<String> POLYMORPHIC_INPUT =
            Set.of("array_in", "record_in", "enum_in", "range_in", "multirange_in", "domain_in");

    /// The pseudo-types whose values can be printed. Those of the polymorphic ones cannot be read.
    private static final Set<String> WITH_VALUES =
            Set.of(
                    "record",
                    "cstring",
                    "unknown",
                    "void",
                    "anyarray",
                    "anycompatiblearray",
                    "anyenum",
                    "anyrange",
                    "anycompatiblerange",
                    "anymultirange",
                    "anycompatiblemultirange");

    private static final List<Integer> WITH_MODIFIERS =
            List.of(
                    Oids.BIT,
                    Oids.BPCHAR,
                    Oids.INTERVAL,
                    Oids.NUMERIC,
                    Oids.TIME,
                    Oids.TIMESTAMP,
                    Oids.TIMESTAMPTZ,
                    Oids.TIMETZ,
                    Oids.VARBIT,
                    Oids.VARCHAR);

    private CodecFunctions() {}

    /// Returns what follows a type's name in `format_type`, such as `(3) with time zone`.
    private static String modifiers(PgType type, int typmod) {
        return TypeNames.format(type, typmod).replaceFirst("^[a-z\"]+( varying)?", "");
    }

    static void register(Builtins builtins) {
        var known = new HashSet<String>(POLYMORPHIC_INPUT);
        for (int oid : WITH_MODIFIERS) {
            var type = Types.get(oid);
            builtins.one(
                    type.name() + "typmodout",
                    (_, typmod) -> modifiers(type, StrictArguments.int4(typmod)));
        }
        builtins.one(
                        "enum_out",
                        (call, a) -> call.format(call.argumentType(0), Objects.requireNonNull(a)))
                .one(
                        "enum_send",
                        (call, a) ->
                                Bytes.wrap(
                                        call.argumentType(0)
                                                .codec()
                                                .encode(Objects.requireNonNull(a))));
        for (var row : Seed.of("pg_type").rows()) {
            boolean isPseudo = row.letter("typtype") == 'p';
            if (isPseudo && !WITH_VALUES.contains(row.text("typname"))) {
                continue;
            }
            var input = row.text("typinput");
            if (!input.startsWith("any") && known.add(input)) {
                builtins.many(
                        input,
                        (call, a) -> {
                            int typmod = a.length > 2 ? StrictArguments.int4(a[2]) : -1;
                            return call.resultType()
                                    .codec()
                                    .parse(
                                            StrictArguments.text(a[0]),
                                            typmod,
                                            call.env().formats());
                        });
            }
            var output = row.text("typoutput");
            if (known.add(output)) {
                builtins.one(
                        output,
                        (call, a) -> call.format(call.argumentType(0), Objects.requireNonNull(a)));
            }
            var send = row.text("typsend");
            if (!send.equals("-") && known.add(send)) {
                builtins.one(
                        send,
                        (call, a) ->
                                send(
                                        call.argumentType(0).codec(),
                                        Objects.requireNonNull(a),
                                        call.env().formats()));
            }
        }
    }

    /// Returns a value's binary form, whose texts are in the client's encoding.
    private static Bytes send(Codec codec, Object value, Formats formats) {
        return Bytes.wrap(
                formats.encoding().isUtf8() ? codec.encode(value) : codec.encode(value, formats));
    }
}
