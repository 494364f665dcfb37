package dev.mainstay.sql.type;

/// How an encoding groups bytes into characters, like PostgreSQL's `wchar.c`. In every layout, a
/// character that begins with an ASCII byte has only that byte.
enum ByteLayout {
    SINGLE,
    UTF8,
    EUC,
    EUC_JP,
    SJIS,
    DOUBLE,
    GB18030;

    /// Returns the length that a character announces, which may reach beyond `to`.
    int length(byte[] bytes, int at, int to) {
        int first = bytes[at] & 0xFF;
        if (first < 0x80) {
            return 1;
        }
        return switch (this) {
            case SINGLE -> 1;
            case UTF8 ->
                    first < 0xC0 || first >= 0xF8 ? 1 : first < 0xE0 ? 2 : first < 0xF0 ? 3 : 4;
            case EUC, EUC_JP -> first == 0x8F ? 3 : 2;
            case SJIS -> isIn(first, 0xA1, 0xDF) ? 1 : 2;
            case DOUBLE -> 2;
            case GB18030 -> at + 1 < to && isIn(bytes[at + 1], '0', '9') ? 4 : 2;
        };
    }

    /// Returns the length of a character, or 0 if it is malformed, incomplete or the zero byte.
    int validLength(byte[] bytes, int at, int to) {
        int length = length(bytes, at, to);
        if (length == 1) {
            return bytes[at] > 0 || (bytes[at] < 0 && this != UTF8) ? 1 : 0;
        }
        return length <= to - at && isValid(bytes, at, length) ? length : 0;
    }

    private boolean isValid(byte[] bytes, int at, int length) {
        int first = bytes[at] & 0xFF;
        int second = bytes[at + 1];
        int last = bytes[at + length - 1];
        return switch (this) {
            case SINGLE, DOUBLE -> second != 0;
            case UTF8 ->
                    isIn(first, 0xC2, 0xF4)
                            && isIn(
                                    second,
                                    first == 0xE0 ? 0xA0 : first == 0xF0 ? 0x90 : 0x80,
                                    first == 0xED ? 0x9F : first == 0xF4 ? 0x8F : 0xBF)
                            && (length < 4 || isIn(bytes[at + 2], 0x80, 0xBF))
                            && isIn(last, 0x80, 0xBF);
            case EUC -> isEuc(first) && isEuc(second);
            case EUC_JP ->
                    first == 0x8E
                            ? isIn(second, 0xA1, 0xDF)
                            : isEuc(bytes[at + length - 2]) && isEuc(last);
            case SJIS ->
                    (isIn(first, 0x81, 0x9F) || isIn(first, 0xE0, 0xFC))
                            && isIn(second, 0x40, 0xFC)
                            && second != 0x7F;
            case GB18030 ->
                    isIn(first, 0x81, 0xFE)
                            && (length == 2
                                    ? isIn(second, 0x40, 0xFE) && second != 0x7F
                                    : isIn(bytes[at + 2], 0x81, 0xFE) && isIn(last, '0', '9'));
        };
    }

    private static boolean isEuc(int value) {
        return isIn(value, 0xA1, 0xFE);
    }

    private static boolean isIn(int value, int least, int most) {
        return (value & 0xFF) >= least && (value & 0xFF) <= most;
    }
}
