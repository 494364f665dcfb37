package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;

/// A text that calls [Interrupts#check] whenever it is read, so that a library which reads it can
/// be interrupted.

public record CheckedChars(String text) implements CharSequence {

    /// No library spends long on fewer characters.
    private static final int SHORT = 1_000;

    public static CharSequence of(String text) {
        return text.length() < SHORT ? text : new CheckedChars(text);
    }

    @Override
    public int length() {
        return text.length();
    }

    @Override
    public char charAt(int index) {
        Interrupts.check();
        return text.charAt(index);
    }

    @Override
    public CharSequence subSequence(int start, int end) {
        return of(text.substring(start, end));
    }

    @Override
    public String toString() {
        return text;
    }
}
