package dev.mainstay.sql.ast;

/// The action of ALTER DOMAIN.
public enum AlterDomainAction {
    SET_DEFAULT,
    DROP_NOT_NULL,
    SET_NOT_NULL,
    ADD_CONSTRAINT,
    DROP_CONSTRAINT,
    VALIDATE_CONSTRAINT
}
