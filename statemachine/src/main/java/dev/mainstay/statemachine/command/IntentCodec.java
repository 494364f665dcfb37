package dev.mainstay.statemachine.command;

import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Intent;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import java.util.ArrayList;
import java.util.List;

/// Encodes the intents of a [Command.StageIntents]: for each a key, a byte that says what it writes
/// and expects, the value of a put, and the revision of an [Expect.AtRevision].
final class IntentCodec {
    private static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int ABSENT = 0x10;
    private static final int PRESENT = 0x20;
    private static final int AT_REVISION = 0x30;

    private IntentCodec() {}

    static void encode(List<Intent> intents, ByteSink sink) {
        sink.varint(intents.size());
        for (var intent : intents) {
            int write =
                    switch (intent.write()) {
                        case null -> 0;
                        case Write.Put _ -> PUT;
                        case Write.Delete _ -> DELETE;
                    };
            int expect =
                    switch (intent.expect()) {
                        case null -> 0;
                        case Expect.Absent _ -> ABSENT;
                        case Expect.Present _ -> PRESENT;
                        case Expect.AtRevision _ -> AT_REVISION;
                        case Expect.WrittenBy _ ->
                                throw new IllegalArgumentException("an intent has no predecessor");
                    };
            sink.blob(intent.key().bytes()).int8(write | expect);
            if (intent.write() instanceof Write.Put put) {
                sink.blob(put.value());
            }
            if (intent.expect() instanceof Expect.AtRevision at) {
                sink.varint(at.revision());
            }
        }
    }

    static List<Intent> decode(ByteSource source) {
        int count = source.count(2);
        var intents = new ArrayList<Intent>(count);
        for (int i = 0; i < count; i++) {
            var key = KvTxnCodec.key(source);
            int kinds = source.int8();
            var write =
                    switch (kinds & 0x0F) {
                        case 0 -> null;
                        case PUT -> new Write.Put(key, source.blob());
                        case DELETE -> new Write.Delete(key);
                        default -> throw source.malformedBehind(1, "unknown write: " + kinds);
                    };
            var expect =
                    switch (kinds & 0xF0) {
                        case 0 -> null;
                        case ABSENT -> new Expect.Absent(key);
                        case PRESENT -> new Expect.Present(key);
                        case AT_REVISION -> new Expect.AtRevision(key, source.varint());
                        default -> throw source.malformed("unknown expectation: " + kinds);
                    };
            intents.add(new Intent(key, write, expect));
        }
        if (!Command.StageIntents.canStage(intents)) {
            throw source.malformed("intents that are not ascending SQL keys");
        }
        return intents;
    }
}
