package dev.mainstay.sql.catalog;

import dev.mainstay.sql.type.Texts;
import org.jspecify.annotations.Nullable;

/// Composes the names of unnamed objects as PostgreSQL does.
public final class DefaultNames {

    public static final int NAME_MAX = 63;

    private DefaultNames() {}

    /// Returns `first_second_label`, truncated to the limit for names. The longer part is shortened
    /// first.
    public static String join(String first, @Nullable String second, String label) {
        int room = NAME_MAX - 1 - Texts.byteLength(label);
        int left = Texts.byteLength(first);
        int right = 0;
        if (second != null) {
            room--;
            right = Texts.byteLength(second);
        }
        while (left + right > room) {
            if (left > right) {
                left--;
            } else {
                right--;
            }
        }
        var name = new StringBuilder(cut(first, left));
        if (second != null) {
            name.append('_').append(cut(second, right));
        }
        return name.append('_').append(label).toString();
    }

    /// Returns the longest prefix of at most this many bytes.
    public static String cut(String text, int bytes) {
        int end = text.length();
        while (Texts.byteLength(text.substring(0, end)) > bytes) {
            end = text.offsetByCodePoints(end, -1);
        }
        return text.substring(0, end);
    }
}
