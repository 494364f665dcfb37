package dev.mainstay.sql.ddl.type;

import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.analyze.TextSearchLookup;
import dev.mainstay.sql.ast.Constant;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.ObjectStmt.TextSearchStmt;
import dev.mainstay.sql.ast.ObjectStmt.TextSearchStmt.MappingAction;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.catalog.BuiltInTextSearch;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.catalog.TextSearchObject.Kind;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.DefinitionOptions;
import dev.mainstay.sql.ddl.dependency.StoredSqlRewrite;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.search.OptionList;
import dev.mainstay.sql.function.search.SearchDictionary;
import dev.mainstay.sql.kind.TokenType;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Creates and changes text search configurations and dictionaries.
public final class TextSearchDdl {

    private final DdlStatement ddl;

    public TextSearchDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public static boolean concerns(ObjectType type) {
        return type == ObjectType.TSCONFIGURATION || type == ObjectType.TSDICTIONARY;
    }

    public void run(TextSearchStmt statement) {
        switch (statement) {
            case TextSearchStmt.Create create -> create(create);
            case TextSearchStmt.AlterDictionary alter ->
                    ddl.put(
                            withOptions(
                                    owned(ObjectType.TSDICTIONARY, alter.name()),
                                    alter.options(),
                                    true));
            case TextSearchStmt.AlterMapping alter -> alterMapping(alter);
        }
    }

    private void create(TextSearchStmt.Create statement) {
        var kind = kind(statement.kind());
        int namespace = ddl.creationNamespace(statement.name());
        var name = statement.name().getLast();
        ddl.checkCreatable(namespace, name);
        ddl.permissions().checkCreate(namespace);
        var model =
                kind == Kind.DICTIONARY
                        ? dictionary(statement.options())
                        : configuration(statement.options());
        if (isTaken(kind, namespace, name)) {
            throw duplicate(
                    kind == Kind.DICTIONARY
                            ? "pg_ts_dict_dictname_index"
                            : "pg_ts_config_cfgname_index");
        }
        ddl.put(
                new TextSearchObject(
                        ddl.newOid(),
                        kind,
                        namespace,
                        name,
                        ddl.owner(),
                        model.parent(),
                        model.options(),
                        model.mapping()));
    }

    /// Returns a configuration with the parser and the mapping that a new one gets.
    private TextSearchObject configuration(List<DefElem> options) {
        TextSearchObject parser = null;
        TextSearchObject source = null;
        for (var option : options) {
            switch (option.defname()) {
                case "parser" -> parser = get(Kind.PARSER, names(option));
                case "copy" -> source = get(Kind.CONFIGURATION, names(option));
                default ->
                        throw SqlErrors.syntax(
                                "text search configuration parameter \""
                                        + option.defname()
                                        + "\" not recognized");
            }
        }
        if (source != null && parser != null) {
            throw SqlErrors.syntax("cannot specify both PARSER and COPY options");
        }
        return source == null ? unnamed(Kind.CONFIGURATION, parser, Kind.PARSER) : source;
    }

    /// Returns a dictionary with the template and the options that a new one gets.
    private TextSearchObject dictionary(List<DefElem> options) {
        TextSearchObject template = null;
        var others = new ArrayList<DefElem>();
        for (var option : options) {
            if (option.defname().equals("template")) {
                template = get(Kind.TEMPLATE, names(option));
            } else {
                others.add(option);
            }
        }
        return withOptions(unnamed(Kind.DICTIONARY, template, Kind.TEMPLATE), others, false);
    }

    private static TextSearchObject unnamed(
            Kind kind, @Nullable TextSearchObject parent, Kind parentKind) {
        if (parent == null) {
            throw SqlErrors.invalidObject(parentKind.description() + " is required");
        }
        return new TextSearchObject(0, kind, 0, "", 0, parent.oid(), null, Map.of());
    }

    /// Adds options to a dictionary, and throws unless its template accepts them.
    ///
    /// @param isReplacing true if an option replaces the old one of its name
    private TextSearchObject withOptions(
            TextSearchObject dictionary, List<DefElem> changes, boolean isReplacing) {
        var options = new ArrayList<>(OptionList.parse(dictionary.options()));
        for (var change : changes) {
            options.removeIf(option -> isReplacing && option.name().equals(change.defname()));
            if (change.arg() != null || !isReplacing) {
                boolean isNumber =
                        change.arg() instanceof DefElem.Scalar(var value)
                                && !(value instanceof Constant.StringValue);
                options.add(
                        new OptionList.Option(
                                change.defname(),
                                DefinitionOptions.value(change).text(),
                                isNumber));
            }
        }
        var changed = dictionary.with(OptionList.format(options), Map.of());
        SearchDictionary.of(changed, ddl.view(), false);
        return changed;
    }

    private void alterMapping(TextSearchStmt.AlterMapping statement) {
        var configuration = owned(ObjectType.TSCONFIGURATION, statement.name());
        var types = statement.tokens().stream().distinct().map(TextSearchDdl::tokenType).toList();
        var oids =
                statement.dictionaries().stream()
                        .map(name -> get(Kind.DICTIONARY, name).oid())
                        .toList();
        var mapping = new HashMap<>(configuration.mapping());
        for (var type : types.isEmpty() ? List.of(TokenType.values()) : types) {
            switch (statement.action()) {
                case ADD, SET -> {
                    if (mapping.put(type.number(), oids) != null
                            && statement.action() == MappingAction.ADD) {
                        throw duplicate("pg_ts_config_map_index");
                    }
                }
                case REPLACE ->
                        mapping.computeIfPresent(
                                type.number(),
                                (_, old) ->
                                        old.stream()
                                                .map(oid ->
                                                        oid.equals(oids.getFirst())
                                                                ? oids.getLast()
                                                                : oid)
                                                .toList());
                case DROP -> {
                    if (mapping.remove(type.number()) == null) {
                        var missing =
                                "mapping for token type \"" + type.alias() + "\" does not exist";
                        if (!statement.missingOk()) {
                            throw SqlErrors.undefinedObject(missing);
                        }
                        ddl.notice(missing + ", skipping");
                    }
                }
            }
        }
        ddl.put(configuration.with(null, mapping));
    }

    private static TokenType tokenType(String alias) {
        return Arrays.stream(TokenType.values())
                .filter(type -> type.alias().equals(alias))
                .findAny()
                .orElseThrow(() ->
                        SqlErrors.invalidParameter("token type \"" + alias + "\" does not exist"));
    }

    public void rename(ObjectType type, List<String> names, String name) {
        var object = owned(type, names);
        place(object, object.namespace(), name);
    }

    public void move(ObjectType type, List<String> names, IntSupplier target) {
        var object = owned(type, names);
        int namespace = target.getAsInt();
        if (namespace != object.namespace()) {
            place(object, namespace, object.name());
        }
    }

    private void place(TextSearchObject object, int namespace, String name) {
        ddl.permissions().checkCreate(namespace);
        if (isTaken(object.kind(), namespace, name)) {
            var schema = Objects.requireNonNull(ddl.view().namespace(namespace));
            throw SqlErrors.duplicateObject(
                    "%s \"%s\" already exists in schema \"%s\""
                            .formatted(object.kind().description(), name, schema.name()));
        }
        var texts = StoredSqlRewrite.ofUsers(ddl, object.oid());
        ddl.put(object.with(namespace, name, object.owner()));
        texts.finish();
    }

    public void changeOwner(ObjectType type, List<String> names, int owner) {
        var object = owned(type, names);
        ddl.permissions().checkNewOwner(owner, object.namespace());
        ddl.put(object.with(object.namespace(), object.name(), owner));
    }

    /// Returns the object that DROP names, or null if there is none. The owner of the schema may
    /// drop the object too.
    public @Nullable ObjectAddress toDrop(ObjectType type, List<String> names) {
        var schema = QualifiedName.of(names, ddl.view()).schema();
        var namespace = schema == null ? null : ddl.view().namespace(schema);
        var path =
                schema == null
                        ? ddl.view().searchPath()
                        : List.of(namespace == null ? 0 : namespace.oid());
        var object = TextSearchObject.find(ddl.view(), kind(type), path, names.getLast());
        if (object == null) {
            return null;
        }
        if (!ddl.permissions().ownsSchema(object.namespace())) {
            checkOwner(object);
        }
        if (ExtensionMembers.find(object.oid()) == null) {
            checkStored(object);
        }
        return object.address();
    }

    /// Returns an object that the user may change.
    public TextSearchObject owned(ObjectType type, List<String> names) {
        var object = get(kind(type), names);
        checkOwner(object);
        checkStored(object);
        return object;
    }

    private void checkOwner(TextSearchObject object) {
        ddl.permissions()
                .checkOwner(object.owner(), object.kind().description() + " " + object.name());
    }

    private static void checkStored(TextSearchObject object) {
        if (BuiltInTextSearch.has(object.oid())) {
            throw SqlException.unsupported(
                            "changing the built-in "
                                    + object.kind().description()
                                    + " "
                                    + object.name())
                    .withHint("Create a copy, and change the copy.");
        }
    }

    private TextSearchObject get(Kind kind, List<String> names) {
        return TextSearchLookup.get(kind, names, ddl.view(), ddl.view().searchPath());
    }

    private boolean isTaken(Kind kind, int namespace, String name) {
        return TextSearchObject.find(ddl.view(), kind, List.of(namespace), name) != null
                || ddl.editor.isTaken(
                        CatalogPrefix.TEXT_SEARCH, namespace, kind.reservedName(name));
    }

    private static Kind kind(ObjectType type) {
        return type == ObjectType.TSDICTIONARY ? Kind.DICTIONARY : Kind.CONFIGURATION;
    }

    private static List<String> names(DefElem option) {
        return DefinitionOptions.value(option) instanceof TypeName name
                ? name.names()
                : List.of(DefinitionOptions.value(option).text());
    }

    private static SqlException duplicate(String index) {
        return new SqlException(
                SqlState.UNIQUE_VIOLATION,
                "duplicate key value violates unique constraint \"" + index + "\"");
    }
}
