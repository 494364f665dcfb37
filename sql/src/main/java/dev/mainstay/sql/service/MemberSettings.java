package dev.mainstay.sql.service;

import org.jspecify.annotations.Nullable;

/// ALTER SYSTEM for one member.
public interface MemberSettings {

    /// As a part of the present transaction.
    ///
    /// @param value null for what holds on all
    void set(String member, String setting, @Nullable String value);
}
