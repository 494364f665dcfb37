package dev.mainstay.server.config;

import org.jspecify.annotations.Nullable;

/// The definition of one configuration setting.
///
/// @param kind type, unit and range
/// @param defaultValue the default; null if the setting is required or derived from others
/// @param shownDefault the default as the documentation shows it
/// @param description a one-sentence description
public record NodeSetting(
        String key,
        SettingType kind,
        @Nullable String defaultValue,
        String shownDefault,
        String description) {

    public String type() {
        return kind.type();
    }

    public String range() {
        return kind.range();
    }
}
