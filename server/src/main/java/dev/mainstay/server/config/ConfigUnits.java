package dev.mainstay.server.config;

import java.time.Duration;

/// Formats sizes and durations in a form that the loader can read back.
final class ConfigUnits {

    private static final String[] BINARY = {"B", "KiB", "MiB", "GiB", "TiB"};

    private ConfigUnits() {}

    static String bytes(long bytes) {
        int unit = 0;
        long rest = bytes;
        while (rest >= 1024 && rest % 1024 == 0 && unit < BINARY.length - 1) {
            rest /= 1024;
            unit++;
        }
        return rest + " " + BINARY[unit];
    }

    static String time(Duration time) {
        long millis = time.toMillis();
        if (millis == 0 || millis % 1000 != 0) {
            return millis + "ms";
        }
        long seconds = millis / 1000;
        if (seconds % 86_400 == 0) {
            return seconds / 86_400 + "d";
        }
        return seconds % 3_600 == 0 ? seconds / 3_600 + "h" : seconds + "s";
    }
}
