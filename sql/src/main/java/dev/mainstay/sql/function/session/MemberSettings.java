package dev.mainstay.sql.function.session;

import org.jspecify.annotations.Nullable;

/// ALTER SYSTEM for one member. See [dev.mainstay.sql.function.Env#service].
public interface MemberSettings {

    /// As a part of the present transaction.
    ///
    /// @param value null for what holds on all
    void set(String member, String setting, @Nullable String value);
}
