package dev.mainstay.sql.function;

import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Bytes;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/// Exposes the types' input, output and send functions to SQL: `int4in`, `int4out`, `int8send`,
/// `uuid_send`.
final class CodecFunctions {

    /// Input functions that need the target type as an argument, and are not registered.
    private static final Set<String> POLYMORPHIC_INPUT =
            Set.of("array_in", "record_in", "enum_in", "range_in", "multirange_in", "domain_in");

    private CodecFunctions() {}

    static void register(Builtins builtins) {
        var known = new HashSet<String>(POLYMORPHIC_INPUT);
        for (var row : Seed.of("pg_type").rows()) {
            boolean isPseudo =
                    row.letter("typtype") == 'p' && !row.text("typname").equals("record");
            if (isPseudo) {
                continue;
            }
            var input = row.text("typinput");
            if (known.add(input)) {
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
                        (call, a) -> {
                            var codec = call.argumentType(0).codec();
                            return Bytes.wrap(codec.encode(Objects.requireNonNull(a)));
                        });
            }
        }
    }
}
