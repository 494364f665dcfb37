package dev.mainstay.sql.kind;

/// The strength of a locking clause such as FOR UPDATE, weakest first.
public enum LockStrength {
    KEY_SHARE,
    SHARE,
    NO_KEY_UPDATE,
    UPDATE
}
