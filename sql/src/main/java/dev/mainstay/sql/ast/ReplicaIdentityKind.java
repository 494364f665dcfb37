package dev.mainstay.sql.ast;

/// The argument of ALTER TABLE … REPLICA IDENTITY.
public enum ReplicaIdentityKind {
    DEFAULT,
    NOTHING,
    FULL,
    INDEX
}
