package dev.mainstay.server.config;

import org.jspecify.annotations.Nullable;

/// The definition of one configuration setting.
///
/// @param kind type, unit and range
/// @param standard the default; null if the setting is required or derived from others
/// @param shown the default as the documentation shows it
/// @param meaning a one-sentence description
public record NodeSetting(
        String key, SettingType kind, @Nullable String standard, String shown, String meaning) {

    public String type() {
        return kind.type();
    }

    public String range() {
        return kind.range();
    }
}
