package dev.mainstay.sql.memory;

import java.nio.charset.Charset;

/// Converts between text and bytes, after asking for the room that the JDK takes to do so. ASCII is
/// copied once. Other text passes through buffers for the worst case.
public final class CheckedText {

    /// A buffer of one byte and one of two bytes for each byte, and the string.
    private static final int COPIES_TO_DECODE = 5;

    /// A buffer of three bytes for each character, and the result.
    private static final int COPIES_TO_ENCODE = 6;

    private CheckedText() {}

    public static String decode(byte[] bytes, int from, int length, Charset charset) {
        if (length >= NodeHeap.LARGE) {
            int bits = 0;
            for (int i = from; i < from + length; i++) {
                bits |= bytes[i];
            }
            NodeHeap.OF_PROCESS.need(length, bits >= 0 ? 1 : COPIES_TO_DECODE);
        }
        return new String(bytes, from, length, charset);
    }

    public static byte[] encode(String text, Charset charset) {
        if (text.length() >= NodeHeap.LARGE) {
            NodeHeap.OF_PROCESS.need(text.length(), bits(text) < 0x80 ? 1 : COPIES_TO_ENCODE);
        }
        return text.getBytes(charset);
    }

    /// Returns how many bytes each character of a text takes on the heap.
    public static int width(String text) {
        return bits(text) < 0x100 ? 1 : 2;
    }

    /// Returns the bits that are set in any character.
    private static int bits(String text) {
        int bits = 0;
        for (int i = 0; i < text.length(); i++) {
            bits |= text.charAt(i);
        }
        return bits;
    }
}
