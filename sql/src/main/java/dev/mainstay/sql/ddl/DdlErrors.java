package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.deparse.ObjectDescriptions;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// Errors that several DDL statements share.
final class DdlErrors {

    private DdlErrors() {}

    static SqlException noRelation(String name) {
        return new SqlException(
                SqlState.UNDEFINED_TABLE, "relation \"" + name + "\" does not exist");
    }

    static SqlException relationExists(String name) {
        return new SqlException(
                SqlState.DUPLICATE_TABLE, "relation \"" + name + "\" already exists");
    }

    static SqlException noSchema(String name) {
        return new SqlException(
                SqlState.INVALID_SCHEMA_NAME, "schema \"" + name + "\" does not exist");
    }

    static SqlException noColumn(String column, String relation) {
        return new SqlException(
                SqlState.UNDEFINED_COLUMN,
                "column \"" + column + "\" of relation \"" + relation + "\" does not exist");
    }

    static SqlException typeExists(String name) {
        return new SqlException(SqlState.DUPLICATE_OBJECT, "type \"" + name + "\" already exists");
    }

    static SqlException noRole(String name) {
        return new SqlException(SqlState.UNDEFINED_OBJECT, "role \"" + name + "\" does not exist");
    }

    static SqlException wrongKind(String name, String kind) {
        return new SqlException(SqlState.WRONG_OBJECT_TYPE, "\"" + name + "\" is not " + kind);
    }

    static SqlException noType(String name) {
        return new SqlException(SqlState.UNDEFINED_OBJECT, "type \"" + name + "\" does not exist");
    }

    static SqlException syntax(String message) {
        return new SqlException(SqlState.SYNTAX_ERROR, message);
    }

    static SqlException invalidTable(String message) {
        return new SqlException(SqlState.INVALID_TABLE_DEFINITION, message);
    }

    static SqlException invalidParameter(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }

    static SqlException requiredBySystem(ObjectAddress object, CatalogView catalog) {
        return new SqlException(
                SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
                "cannot drop %s because it is required by the database system"
                        .formatted(new ObjectDescriptions(catalog).of(object)));
    }
}
