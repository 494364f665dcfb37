package dev.mainstay.sql.sequence;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;

/// A sequence request to the leader, with its wire format. Members may run different builds, so new
/// fields go last.
///
/// @param value the argument of SET, like `isCalled`
/// @param count the number of values that NEXT_RANGE wants, or GIVE_BACK returns
/// @param stamp is the same in all attempts of one SET; see [SequenceStore]
record SequenceRequest(
        Kind kind,
        SequenceDefinition counted,
        long value,
        boolean isCalled,
        int count,
        long stamp) {

    SequenceRequest(
            Kind kind, SequenceDefinition counted, long value, boolean isCalled, int count) {
        this(
                kind,
                counted,
                value,
                isCalled,
                count,
                kind == Kind.SET ? SequenceStore.newStamp() : 0);
    }

    SequenceRequest(Kind kind, SequenceDefinition counted, long value, boolean isCalled) {
        this(kind, counted, value, isCalled, 0);
    }

    enum Kind {
        NEXT('n'),

        /// Like NEXT, within a `LockBatch`, if the catalog still has the epoch in `value`.
        NEXT_AHEAD('a'),

        /// Like NEXT_AHEAD, if the store still has the revision in `value`, and drawing keeps it.
        NEXT_AT_REVISION('r'),

        /// Is answered with a [SequenceRange].
        NEXT_RANGE('m'),

        /// Returns the end of the range whose ticket is in `value`.
        GIVE_BACK('b'),

        SET('s'),
        LOOK('l');

        private final char letter;

        Kind(char letter) {
            this.letter = letter;
        }

        private static Kind of(int letter) {
            for (var kind : values()) {
                if (kind.letter == letter) {
                    return kind;
                }
            }
            throw new IllegalArgumentException("no kind of question: " + letter);
        }
    }

    /// The leader's reply.
    ///
    /// @param reserved how many values are available without another commit
    record Answer(long last, boolean isCalled, int reserved) {

        byte[] encode() {
            return new ByteSink(13)
                    .int64(last)
                    .int8(isCalled ? 1 : 0)
                    .int32(reserved)
                    .toByteArray();
        }

        static Answer decode(byte[] bytes) {
            var in = new ByteSource(bytes);
            return new Answer(in.int64(), in.flag(), in.int32());
        }
    }

    byte[] encode() {
        var definition = counted.definition();
        return new ByteSink(128)
                .int8(kind.letter)
                .int64(value)
                .int8(isCalled ? 1 : 0)
                .text(counted.name())
                .int32(counted.storage())
                .int32(definition.type())
                .int64(definition.start())
                .int64(definition.increment())
                .int64(definition.min())
                .int64(definition.max())
                .int64(definition.cache())
                .int8(definition.isCycling() ? 1 : 0)
                .int64(definition.first())
                .int32(count)
                .int64(stamp)
                .toByteArray();
    }

    static SequenceRequest decode(byte[] bytes) {
        var in = new ByteSource(bytes);
        var kind = Kind.of(in.int8());
        long value = in.int64();
        boolean isCalled = in.flag();
        var name = in.text();
        int storage = in.int32();
        // Who owns it is nothing to whoever counts.
        var definition =
                new Relation.Sequence(
                        in.int32(),
                        in.int64(),
                        in.int64(),
                        in.int64(),
                        in.int64(),
                        in.int64(),
                        in.flag(),
                        0,
                        0,
                        false,
                        in.int64());
        return new SequenceRequest(
                kind,
                new SequenceDefinition(name, storage, definition),
                value,
                isCalled,
                in.int32(),
                in.int64());
    }
}
