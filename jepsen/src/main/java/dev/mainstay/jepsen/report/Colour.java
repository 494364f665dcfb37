package dev.mainstay.jepsen.report;

import java.util.Locale;

/// A colour.
///
/// @param rgb as `0xRRGGBB`
/// @param opacity from 0, invisible, to 1
record Colour(int rgb, double opacity) {

    static final Colour NONE = new Colour(0, 0);
    static final Colour PAPER = of(0xffffff);
    static final Colour TEXT = of(0x1f2933);
    static final Colour FAINT_TEXT = of(0x6b7785);
    static final Colour GRID = of(0xe3e7ec);
    static final Colour AXIS = of(0x9aa5b1);
    static final Colour OK = of(0x2f6fb3);
    static final Colour FAIL = of(0xc8342b);
    static final Colour INFO = of(0xe08a00);
    static final Colour FAULT = new Colour(0x7b8794, 0.16);
    static final Colour LEADER = of(0x7a3fb0);
    static final Colour FOLLOWER = of(0xd5dde6);

    static Colour of(int rgb) {
        return new Colour(rgb, 1);
    }

    Colour faded(double newOpacity) {
        return new Colour(rgb, newOpacity);
    }

    boolean isVisible() {
        return opacity > 0;
    }

    String hex() {
        return String.format(Locale.ROOT, "#%06x", rgb);
    }
}
