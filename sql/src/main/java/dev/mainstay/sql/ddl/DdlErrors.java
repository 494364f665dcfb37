package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.deparse.ObjectDescriptions;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// Errors that several DDL statements share.
public final class DdlErrors {

    private DdlErrors() {}

    public static SqlException noRelation(String name) {
        return new SqlException(
                SqlState.UNDEFINED_TABLE, "relation \"" + name + "\" does not exist");
    }

    public static SqlException relationExists(String name) {
        return new SqlException(
                SqlState.DUPLICATE_TABLE, "relation \"" + name + "\" already exists");
    }

    public static SqlException noSchema(String name) {
        return new SqlException(
                SqlState.INVALID_SCHEMA_NAME, "schema \"" + name + "\" does not exist");
    }

    public static SqlException noColumn(String column, String relation) {
        return new SqlException(
                SqlState.UNDEFINED_COLUMN,
                "column \"" + column + "\" of relation \"" + relation + "\" does not exist");
    }

    public static SqlException typeExists(String name) {
        return new SqlException(SqlState.DUPLICATE_OBJECT, "type \"" + name + "\" already exists");
    }

    public static SqlException noRole(String name) {
        return new SqlException(SqlState.UNDEFINED_OBJECT, "role \"" + name + "\" does not exist");
    }

    public static SqlException wrongKind(String name, String kind) {
        return new SqlException(SqlState.WRONG_OBJECT_TYPE, "\"" + name + "\" is not " + kind);
    }

    public static SqlException noType(String name) {
        return new SqlException(SqlState.UNDEFINED_OBJECT, "type \"" + name + "\" does not exist");
    }

    public static SqlException syntax(String message) {
        return new SqlException(SqlState.SYNTAX_ERROR, message);
    }

    public static SqlException invalidTable(String message) {
        return new SqlException(SqlState.INVALID_TABLE_DEFINITION, message);
    }

    public static SqlException invalidParameter(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }

    public static SqlException requiredBySystem(ObjectAddress object, CatalogView catalog) {
        return new SqlException(
                SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
                "cannot drop %s because it is required by the database system"
                        .formatted(new ObjectDescriptions(catalog).of(object)));
    }
}
