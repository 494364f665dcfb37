package dev.mainstay.support;

/// Formats an LSN as `pg_lsn` prints it: `16/B374D848`.
public final class LsnText {

    private LsnText() {}

    public static String of(long lsn) {
        return "%X/%X".formatted(lsn >>> 32, lsn & 0xFFFF_FFFFL);
    }
}
