package dev.mainstay.sql.service;

import org.jspecify.annotations.Nullable;

/// ALTER SYSTEM for one member.
public interface MemberSettings {

    /// Changes a setting for one member, in the current transaction.
    ///
    /// @param value null to fall back to the cluster-wide value
    void set(String member, String setting, @Nullable String value);
}
