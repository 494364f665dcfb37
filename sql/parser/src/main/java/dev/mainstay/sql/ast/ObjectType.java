package dev.mainstay.sql.ast;

/// The kinds of objects that statements name.
public enum ObjectType {
    ACCESS_METHOD,
    AGGREGATE,
    ATTRIBUTE,
    CAST,
    COLLATION,
    COLUMN,
    CONVERSION,
    DATABASE,
    DOMAIN,
    DOMCONSTRAINT,
    EVENT_TRIGGER,
    EXTENSION,
    FDW,
    FOREIGN_SERVER,
    FOREIGN_TABLE,
    FUNCTION,
    INDEX,
    LANGUAGE,
    LARGEOBJECT,
    MATVIEW,
    OPCLASS,
    OPERATOR,
    OPFAMILY,
    PARAMETER_ACL,
    POLICY,
    PROCEDURE,
    PUBLICATION,
    ROLE,
    ROUTINE,
    RULE,
    SCHEMA,
    SEQUENCE,
    STATISTIC_EXT,
    SUBSCRIPTION,
    TABCONSTRAINT,
    TABLE,
    TABLESPACE,
    TRANSFORM,
    TRIGGER,
    TSCONFIGURATION,
    TSDICTIONARY,
    TSPARSER,
    TSTEMPLATE,
    TYPE,
    VIEW;

    /// Returns the keywords that name this kind in a statement, in upper case.
    public String keywords() {
        return switch (this) {
            case ACCESS_METHOD -> "ACCESS METHOD";
            case DOMCONSTRAINT, TABCONSTRAINT -> "CONSTRAINT";
            case EVENT_TRIGGER -> "EVENT TRIGGER";
            case FDW -> "FOREIGN DATA WRAPPER";
            case FOREIGN_SERVER -> "SERVER";
            case FOREIGN_TABLE -> "FOREIGN TABLE";
            case LARGEOBJECT -> "LARGE OBJECT";
            case MATVIEW -> "MATERIALIZED VIEW";
            case OPCLASS -> "OPERATOR CLASS";
            case OPFAMILY -> "OPERATOR FAMILY";
            case PARAMETER_ACL -> "PARAMETER";
            case STATISTIC_EXT -> "STATISTICS";
            case TSCONFIGURATION -> "TEXT SEARCH CONFIGURATION";
            case TSDICTIONARY -> "TEXT SEARCH DICTIONARY";
            case TSPARSER -> "TEXT SEARCH PARSER";
            case TSTEMPLATE -> "TEXT SEARCH TEMPLATE";
            default -> name();
        };
    }
}
