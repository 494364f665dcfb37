package dev.mainstay.sql.error;

/// The errors about named objects that several packages raise, with PostgreSQL's messages: an
/// object is missing, exists already, or is of the wrong kind.
public final class ObjectErrors {

    private ObjectErrors() {}

    public static SqlException noRelation(String name) {
        return SqlErrors.undefinedTable("relation \"" + name + "\" does not exist");
    }

    public static SqlException noColumn(String column, String relation) {
        return SqlErrors.undefinedColumn(
                "column \"" + column + "\" of relation \"" + relation + "\" does not exist");
    }

    public static SqlException noColumn(String column) {
        return SqlErrors.undefinedColumn("column \"" + column + "\" does not exist");
    }

    public static SqlException noKeyColumn(String column) {
        return SqlErrors.undefinedColumn("column \"" + column + "\" named in key does not exist");
    }

    public static SqlException noSchema(String name) {
        return new SqlException(
                SqlState.INVALID_SCHEMA_NAME, "schema \"" + name + "\" does not exist");
    }

    public static SqlException noRole(String name) {
        return SqlErrors.undefinedObject("role \"" + name + "\" does not exist");
    }

    public static SqlException noType(String name) {
        return SqlErrors.undefinedObject("type \"" + name + "\" does not exist");
    }

    public static SqlException noTypeWithOid(long oid) {
        return SqlErrors.undefinedObject("type with OID " + oid + " does not exist");
    }

    public static SqlException noArrayType(String element) {
        return SqlErrors.undefinedObject("could not find array type for data type " + element);
    }

    public static SqlException noTablespace(String name) {
        return SqlErrors.undefinedObject("tablespace \"" + name + "\" does not exist");
    }

    public static SqlException noConstraint(String name, String table) {
        return SqlErrors.undefinedObject(
                "constraint \"" + name + "\" for table \"" + table + "\" does not exist");
    }

    public static SqlException noSetting(String name) {
        return SqlErrors.undefinedObject("unrecognized configuration parameter \"" + name + "\"");
    }

    public static SqlException noMember(String name) {
        return SqlErrors.undefinedObject("member \"" + name + "\" does not exist");
    }

    public static SqlException relationExists(String name) {
        return new SqlException(
                SqlState.DUPLICATE_TABLE, "relation \"" + name + "\" already exists");
    }

    public static SqlException typeExists(String name) {
        return SqlErrors.duplicateObject("type \"" + name + "\" already exists");
    }

    public static SqlException constraintExists(String name, String relation) {
        return SqlErrors.duplicateObject(
                "constraint \"" + name + "\" for relation \"" + relation + "\" already exists");
    }

    public static SqlException triggerExists(String name, String relation) {
        return SqlErrors.duplicateObject(
                "trigger \"" + name + "\" for relation \"" + relation + "\" already exists");
    }

    public static SqlException repeatedColumn(String name) {
        return new SqlException(
                SqlState.DUPLICATE_COLUMN, "column \"" + name + "\" specified more than once");
    }

    public static SqlException twoPrimaryKeys(String table) {
        return SqlErrors.invalidTable(
                "multiple primary keys for table \"" + table + "\" are not allowed");
    }

    public static SqlException wrongKind(String name, String kind) {
        return SqlErrors.wrongObjectType("\"" + name + "\" is not " + kind);
    }

    public static SqlException notCollatable(String type) {
        return SqlErrors.typeMismatch("collations are not supported by type " + type);
    }

    public static SqlException isSystemCatalog(String name) {
        return SqlErrors.denied("permission denied: \"" + name + "\" is a system catalog");
    }
}
