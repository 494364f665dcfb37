package dev.mainstay.sql.system.function;

import static dev.mainstay.sql.system.function.ResultValues.oid;

import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.StrictArguments;
import dev.mainstay.sql.largeobject.LargeObject;
import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.TypeNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// `pg_identify_object` and `pg_identify_object_as_address`, which name an object whatever the
/// search path is. They read the object's row in its system catalog.
final class ObjectIdentities {

    /// A catalog whose objects are identified by their name, and by their schema if they have one.
    ///
    /// @param prefix how the catalog's column names begin
    private record Named(String type, String prefix) {}

    private static final Map<String, Named> NAMED =
            Map.ofEntries(
                    Map.entry("pg_am", new Named("access method", "am")),
                    Map.entry("pg_authid", new Named("role", "rol")),
                    Map.entry("pg_collation", new Named("collation", "coll")),
                    Map.entry("pg_database", new Named("database", "dat")),
                    Map.entry("pg_extension", new Named("extension", "ext")),
                    Map.entry("pg_language", new Named("language", "lan")),
                    Map.entry("pg_namespace", new Named("schema", "nsp")),
                    Map.entry("pg_publication", new Named("publication", "pub")),
                    Map.entry("pg_statistic_ext", new Named("statistics object", "stx")),
                    Map.entry("pg_subscription", new Named("subscription", "sub")),
                    Map.entry("pg_tablespace", new Named("tablespace", "spc")),
                    Map.entry("pg_ts_config", new Named("text search configuration", "cfg")),
                    Map.entry("pg_ts_dict", new Named("text search dictionary", "dict")),
                    Map.entry("pg_ts_parser", new Named("text search parser", "prs")),
                    Map.entry("pg_ts_template", new Named("text search template", "tmpl")));

    /// The kinds of the other catalogs' objects, as far as the catalog alone tells them.
    private static final Map<String, String> TYPES =
            Map.ofEntries(
                    Map.entry("pg_attrdef", "default value"),
                    Map.entry("pg_cast", "cast"),
                    Map.entry("pg_class", "relation"),
                    Map.entry("pg_constraint", "constraint"),
                    Map.entry("pg_default_acl", "default acl"),
                    Map.entry("pg_largeobject", "large object"),
                    Map.entry("pg_opclass", "operator class"),
                    Map.entry("pg_operator", "operator"),
                    Map.entry("pg_opfamily", "operator family"),
                    Map.entry("pg_policy", "policy"),
                    Map.entry("pg_proc", "routine"),
                    Map.entry("pg_publication_namespace", "publication namespace"),
                    Map.entry("pg_publication_rel", "publication relation"),
                    Map.entry("pg_rewrite", "rule"),
                    Map.entry("pg_trigger", "trigger"),
                    Map.entry("pg_type", "type"));

    /// The types that the SQL standard names, which need no schema.
    private static final Set<Integer> STANDARD =
            Set.of(
                    Oids.BIT,
                    Oids.BOOL,
                    Oids.BPCHAR,
                    Oids.FLOAT4,
                    Oids.FLOAT8,
                    Oids.INT2,
                    Oids.INT4,
                    Oids.INT8,
                    Oids.INTERVAL,
                    Oids.NUMERIC,
                    Oids.TIME,
                    Oids.TIMESTAMP,
                    Oids.TIMESTAMPTZ,
                    Oids.TIMETZ,
                    Oids.VARBIT,
                    Oids.VARCHAR);

    private final CallSite call;
    private final CatalogView catalog;
    private Map<String, @Nullable Object> row = Map.of();

    private String type = "";
    private @Nullable String schema;

    /// The object's name, for the kinds of objects that a name alone can identify.
    private @Nullable String name;

    /// Null if the object does not exist.
    private @Nullable String identity;

    private final List<String> names = new CheckedList<>();
    private final List<String> arguments = new CheckedList<>();

    private ObjectIdentities(CallSite call) {
        this.call = call;
        this.catalog = call.env().catalog();
    }

    static void register(Builtins builtins) {
        for (var function : List.of("pg_identify_object", "pg_identify_object_as_address")) {
            ViewFunctions.add(
                    builtins,
                    function,
                    (call, a) ->
                            List.of(
                                    new ObjectIdentities(call)
                                            .find(oid(a[0]), a[1], StrictArguments.int4(a[2]))));
        }
    }

    private Map<String, @Nullable Object> find(int classId, @Nullable Object object, int column) {
        var relation = catalog.relation(classId);
        var table = relation == null || !CatalogKeys.isBuiltIn(classId) ? "" : relation.name();
        var named = NAMED.get(table);
        type = named == null ? TYPES.getOrDefault(table, "") : named.type;
        if (type.isEmpty()) {
            throw SqlException.unsupported(
                    "identifying an object of class " + Integer.toUnsignedString(classId));
        }
        row = rowOf(classId == LargeObject.CLASS ? "pg_largeobject_metadata" : table, object);
        if (!row.isEmpty()) {
            identity = named == null ? identify(table, column) : identify(named);
        }
        var values = new HashMap<String, @Nullable Object>();
        values.put("type", type);
        if (identity != null) {
            values.put("schema", schema == null ? null : quote(schema));
            values.put("name", name == null ? null : quote(name));
            values.put("identity", identity);
            values.put("object_names", ResultValues.texts(Oids.TEXT, names));
            values.put("object_args", ResultValues.texts(Oids.TEXT, arguments));
        }
        return values;
    }

    private String identify(Named kind) {
        var own = text(kind.prefix + "name");
        name = own;
        // An extension does not belong to the schema of its objects.
        if (row.containsKey(kind.prefix + "namespace") && !type.equals("extension")) {
            return inSchema(kind.prefix + "namespace") + "." + part(own);
        }
        return part(own);
    }

    private @Nullable String identify(String table, int column) {
        return switch (table) {
            case "pg_class" -> relation(column);
            case "pg_type" -> {
                schema = schemaName(row.get("typnamespace"));
                name = text("typname");
                yield typePart(names, row.get("oid"));
            }
            case "pg_proc" -> routine();
            case "pg_operator" -> operator();
            case "pg_cast" ->
                    "(%s AS %s)"
                            .formatted(
                                    typePart(names, row.get("castsource")),
                                    typePart(arguments, row.get("casttarget")));
            case "pg_opclass" -> forMethod("opc");
            case "pg_opfamily" -> forMethod("opf");
            case "pg_constraint" -> constraint();
            case "pg_trigger" -> onTable("tgname", "tgrelid");
            case "pg_policy" -> onTable("polname", "polrelid");
            case "pg_rewrite" -> onTable("rulename", "ev_class");
            case "pg_attrdef" ->
                    "for "
                            + table(row.get("adrelid"))
                            + "."
                            + part(
                                    String.valueOf(
                                            columnName(
                                                    row.get("adrelid"),
                                                    StrictArguments.int2(row.get("adnum")))));
            case "pg_default_acl" -> defaultGrants();
            case "pg_publication_rel" -> table(row.get("prrelid")) + inPublication("prpubid");
            case "pg_publication_namespace" -> {
                names.add(schemaName(row.get("pnnspid")));
                yield names.getFirst() + inPublication("pnpubid");
            }
            default -> {
                names.add(text("oid"));
                yield text("oid");
            }
        };
    }

    private @Nullable String relation(int column) {
        type =
                switch (text("relkind")) {
                    case "i", "I" -> "index";
                    case "S" -> "sequence";
                    case "v" -> "view";
                    case "m" -> "materialized view";
                    case "c" -> "composite type";
                    default -> "table";
                };
        name = text("relname");
        var whole = inSchema("relnamespace") + "." + part(name);
        if (column == 0) {
            return whole;
        }
        type += " column";
        var own = columnName(row.get("oid"), column);
        return own == null ? null : whole + "." + part(own);
    }

    private @Nullable String columnName(@Nullable Object relation, int number) {
        for (Map<String, @Nullable Object> column :
                ViewFunctions.read(call, "pg_attribute", "attrelid", relation)) {
            if (StrictArguments.int2(column.get("attnum")) == number) {
                return (String) column.get("attname");
            }
        }
        return null;
    }

    private String routine() {
        type =
                switch (text("prokind")) {
                    case "a" -> "aggregate";
                    case "p" -> "procedure";
                    default -> "function";
                };
        for (var argument : StrictArguments.array(row.get("proargtypes")).elements()) {
            arguments.add(typeName(oid(argument)));
        }
        return "%s.%s(%s)"
                .formatted(
                        inSchema("pronamespace"),
                        part(text("proname")),
                        String.join(",", arguments));
    }

    private String operator() {
        var qualifier = inSchema("oprnamespace");
        names.add(text("oprname"));
        var left = oid(row.get("oprleft")) == 0 ? "NONE" : typePart(arguments, row.get("oprleft"));
        return "%s.%s(%s,%s)"
                .formatted(
                        qualifier, text("oprname"), left, typePart(arguments, row.get("oprright")));
    }

    private String forMethod(String prefix) {
        name = text(prefix + "name");
        var method = part(String.valueOf(rowOf("pg_am", row.get(prefix + "method")).get("amname")));
        return inSchema(prefix + "namespace")
                + "."
                + part(text(prefix + "name"))
                + " USING "
                + method;
    }

    private String constraint() {
        schema = schemaName(row.get("connamespace"));
        if (oid(row.get("conrelid")) != 0) {
            type = "table constraint";
            return onTable("conname", "conrelid");
        }
        type = "domain constraint";
        arguments.add(text("conname"));
        return quote(text("conname")) + " on " + typePart(names, row.get("contypid"));
    }

    private String defaultGrants() {
        var text = "for role " + part(catalog.requireRole(oid(row.get("defaclrole"))).name());
        if (oid(row.get("defaclnamespace")) != 0) {
            text += " in schema " + part(schemaName(row.get("defaclnamespace")));
        }
        arguments.add(text("defaclobjtype"));
        return text
                + switch (text("defaclobjtype")) {
                    case "r" -> " on tables";
                    case "S" -> " on sequences";
                    case "f" -> " on functions";
                    case "T" -> " on types";
                    default -> " on schemas";
                };
    }

    private String inPublication(String column) {
        arguments.add(String.valueOf(rowOf("pg_publication", row.get(column)).get("pubname")));
        return " in publication " + arguments.getFirst();
    }

    private String onTable(String nameColumn, String tableColumn) {
        var table = table(row.get(tableColumn));
        return part(text(nameColumn)) + " on " + table;
    }

    private String table(@Nullable Object oid) {
        var table = rowOf("pg_class", oid);
        return part(schemaName(table.get("relnamespace")))
                + "."
                + part(String.valueOf(table.get("relname")));
    }

    private String inSchema(String column) {
        schema = schemaName(row.get(column));
        return part(schema);
    }

    /// Adds a name to the object's address, and returns the name quoted.
    private String part(String text) {
        names.add(text);
        return quote(text);
    }

    private String typePart(List<String> list, @Nullable Object oid) {
        list.add(typeName(oid(oid)));
        return list.getLast();
    }

    private String typeName(int oid) {
        var found = catalog.requireType(oid);
        if (found.isArray() && catalog.requireType(found.element()).array() == oid) {
            return typeName(found.element()) + "[]";
        }
        return STANDARD.contains(oid)
                ? TypeNames.format(found)
                : quote(schemaName(Integer.toUnsignedLong(found.namespace())))
                        + "."
                        + quote(found.name());
    }

    private String schemaName(@Nullable Object oid) {
        var found = Objects.requireNonNull(catalog.namespace(oid(oid)));
        boolean isTemporary =
                found.name().startsWith("pg_temp_") && catalog.searchPath().contains(found.oid());
        return isTemporary ? "pg_temp" : found.name();
    }

    private Map<String, @Nullable Object> rowOf(String table, @Nullable Object oid) {
        var found = ViewFunctions.read(call, table, "oid", oid);
        return found.isEmpty() ? Map.of() : found.getFirst();
    }

    private String text(String column) {
        return String.valueOf(row.get(column));
    }

    private static String quote(String name) {
        return IdentifierQuoting.quote(name);
    }
}
