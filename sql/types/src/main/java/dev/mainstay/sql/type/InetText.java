package dev.mainstay.sql.type;

import org.jspecify.annotations.Nullable;

/// IP addresses as text.
public final class InetText {

    private static final int WORDS = 8;

    private InetText() {}

    /// Parses an address, or returns null if it is invalid. A cidr may omit trailing bytes: `10.1`
    /// is `10.1.0.0/16`.
    static @Nullable Inet read(String text, boolean isCidr) {
        int slash = text.indexOf('/');
        int bits = slash < 0 ? -1 : number(text, slash + 1, text.length(), 128);
        if (slash >= 0 && bits < 0) {
            return null;
        }
        var address = slash < 0 ? text : text.substring(0, slash);
        return address.indexOf(':') >= 0
                ? readIpv6(address, bits)
                : readIpv4(address, bits, isCidr);
    }

    /// Parses decimal digits. Returns -1 for anything else, and for a number above `max`.
    private static int number(String text, int start, int end, int max) {
        int value = 0;
        for (int i = start; i < end; i++) {
            char c = text.charAt(i);
            if (!Ascii.isDigit(c)) {
                return -1;
            }
            value = value * 10 + c - '0';
            if (value > max) {
                return -1;
            }
        }
        return start == end ? -1 : value;
    }

    private static @Nullable Inet readIpv4(String text, int bits, boolean isCidr) {
        var address = new byte[4];
        var parts = ValueLimit.split(text, "\\.");
        if (parts.length > 4) {
            return null;
        }
        for (int i = 0; i < parts.length; i++) {
            int part = number(parts[i], 0, parts[i].length(), 255);
            if (part < 0) {
                return null;
            }
            address[i] = (byte) part;
        }
        int known = parts.length * 8;
        if (bits > 32) {
            return null;
        }
        if (bits >= 0) {
            // An inet must spell out at least the bytes of its network prefix.
            return isCidr || bits <= known ? new Inet(address, bits) : null;
        }
        if (parts.length == 4) {
            return new Inet(address, 32);
        }
        return isCidr ? new Inet(address, classBits(address[0] & 0xFF, known)) : null;
    }

    /// Returns the prefix length of the address's network class, but at least the `known` bits that
    /// were written.
    private static int classBits(int first, int known) {
        int bits = 8;
        if (first >= 240) {
            bits = 32;
        } else if (first < 224) {
            bits = first >= 192 ? 24 : first >= 128 ? 16 : 8;
        }
        return first == 224 && known == 8 ? 4 : Math.max(known, bits);
    }

    private static @Nullable Inet readIpv6(String text, int bits) {
        int gap = text.indexOf("::");
        var address = new byte[16];
        if (gap < 0) {
            return readWords(text, address, 0) == 16 ? inet(address, bits) : null;
        }
        int start = gap == 0 ? 0 : readWords(text.substring(0, gap), address, 0);
        var tail = new byte[16];
        var rest = text.substring(gap + 2);
        int end = rest.isEmpty() ? 0 : readWords(rest, tail, 0);
        if (start < 0 || end < 0 || start + end > 14) {
            return null;
        }
        System.arraycopy(tail, 0, address, 16 - end, end);
        return inet(address, bits);
    }

    private static Inet inet(byte[] address, int bits) {
        return new Inet(address, bits < 0 ? 128 : bits);
    }

    /// Reads colon-separated 16-bit groups. Returns the number of bytes read, or -1 if the text is
    /// invalid.
    private static int readWords(String text, byte[] address, int start) {
        int at = start;
        var parts = ValueLimit.split(text, ":");
        for (int i = 0; i < parts.length; i++) {
            var part = parts[i];
            if (part.indexOf('.') >= 0 && i == parts.length - 1 && at <= 12) {
                var last = readIpv4(part, 32, false);
                if (last == null || part.chars().filter(c -> c == '.').count() != 3) {
                    return -1;
                }
                System.arraycopy(last.address(), 0, address, at, 4);
                return at + 4;
            }
            int word = word(part);
            if (word < 0 || at > 14) {
                return -1;
            }
            address[at++] = (byte) (word >> 8);
            address[at++] = (byte) word;
        }
        return at;
    }

    private static int word(String text) {
        int value = text.isEmpty() || text.length() > 4 ? -1 : 0;
        for (int i = 0; i < text.length() && value >= 0; i++) {
            int digit = text.charAt(i) < 0x80 ? Character.digit(text.charAt(i), 16) : -1;
            value = digit < 0 ? -1 : value << 4 | digit;
        }
        return value;
    }

    /// Formats the address without its prefix length.
    public static String host(Inet value) {
        byte[] address = value.address();
        return address.length == 4 ? dotted(address, 0) : words(address);
    }

    private static String dotted(byte[] address, int start) {
        return (address[start] & 0xFF)
                + "."
                + (address[start + 1] & 0xFF)
                + "."
                + (address[start + 2] & 0xFF)
                + "."
                + (address[start + 3] & 0xFF);
    }

    /// Formats an IPv6 address, with `::` for the longest run of zeros and dotted form for an
    /// embedded IPv4 address.
    private static String words(byte[] address) {
        int[] words = new int[WORDS];
        for (int i = 0; i < WORDS; i++) {
            words[i] = (address[2 * i] & 0xFF) << 8 | (address[2 * i + 1] & 0xFF);
        }
        int gap = -1;
        int length = 1;
        for (int i = 0; i < WORDS; i++) {
            int end = i;
            while (end < WORDS && words[end] == 0) {
                end++;
            }
            if (end - i > length) {
                gap = i;
                length = end - i;
            }
        }
        boolean isOld =
                gap == 0
                        && (length == 6
                                || (length == 7 && words[7] != 1)
                                || (length == 5 && words[5] == 0xFFFF));
        var text = new StringBuilder();
        for (int i = 0; i < WORDS; i++) {
            if (i == gap) {
                text.append("::");
                i += length - 1;
                continue;
            }
            if (!text.isEmpty() && text.charAt(text.length() - 1) != ':') {
                text.append(':');
            }
            if (isOld && i == 6) {
                return text.append(dotted(address, 12)).toString();
            }
            text.append(Integer.toHexString(words[i]));
        }
        return text.toString();
    }
}
