package dev.mainstay.sql.type;

import java.util.function.UnaryOperator;

/// A codec whose binary wire format contains text. The text is UTF-8 in storage, and is in the
/// client's encoding on the wire.
public interface TextualCodec extends Codec {

    /// Applies a conversion to each text in a binary value. The default suits a value that is one
    /// text, also behind a version byte, which is the same in all encodings.
    default byte[] convertTexts(byte[] binary, UnaryOperator<byte[]> conversion) {
        return conversion.apply(binary);
    }

    @Override
    default Object decode(byte[] binary, int typmod, Formats formats) {
        var encoding = formats.encoding();
        return decode(encoding.isUtf8() ? binary : convertTexts(binary, encoding::toUtf8), typmod);
    }

    @Override
    default byte[] encode(Object value, Formats formats) {
        var encoding = formats.encoding();
        return encoding.isUtf8() ? encode(value) : convertTexts(encode(value), encoding::fromUtf8);
    }
}
