package dev.mainstay.sql.ddl;

import dev.mainstay.sql.ast.Constant;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.type.BooleanOption;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The options in parentheses of CREATE AGGREGATE or OPERATOR. Of a repeated option, the last
/// counts.
public final class DefinitionOptions {

    private final Map<String, DefElem> options = new HashMap<>();

    /// Warns of each option that is not known, as PostgreSQL does.
    ///
    /// @param known the names of the options; `a=b` makes `a` another name for `b`
    public DefinitionOptions(DdlStatement ddl, String kind, List<DefElem> written, String known) {
        var names = new HashMap<String, String>();
        for (var name : known.split(" ", -1)) {
            var parts = name.split("=", -1);
            names.put(parts[0], parts[parts.length - 1]);
        }
        for (var option : written) {
            var name = names.get(option.defname());
            if (name == null) {
                ddl.warn(
                        SqlState.SYNTAX_ERROR,
                        kind + " attribute \"" + option.defname() + "\" not recognized");
            } else {
                options.put(name, option);
            }
        }
    }

    public boolean has(String name) {
        return options.containsKey(name);
    }

    private DefElem.@Nullable Value value(String name) {
        var option = options.get(name);
        return option == null ? null : value(option);
    }

    public @Nullable String text(String name) {
        var value = value(name);
        return value == null ? null : value.text();
    }

    /// Returns the qualified name of a function or operator; empty if the option is missing.
    public List<String> name(String name) {
        return switch (value(name)) {
            case null -> List.of();
            case TypeName type -> type.names();
            case DefElem.Names names -> names.names();
            case DefElem.Value other -> List.of(other.text());
        };
    }

    /// Returns the type that an option names. The option must be there.
    public TypeName type(String name) {
        return value(name) instanceof TypeName type
                ? type
                : new TypeName(name(name), false, false, List.of(), List.of(), -1);
    }

    public boolean flag(String name) {
        var option = options.get(name);
        if (option == null) {
            return false;
        }
        return BooleanOption.isOn(name, option.text());
    }

    public int integer(String name) {
        var value = value(name);
        if (value instanceof DefElem.Scalar(Constant.IntegerValue(var number))) {
            return number;
        }
        if (value != null) {
            throw SqlErrors.syntax(name + " requires an integer value");
        }
        return 0;
    }

    /// Returns options by their names, in the order written. Refuses a repeated option.
    public static Map<String, DefElem> byName(List<DefElem> written) {
        var options = new LinkedHashMap<String, DefElem>();
        for (var option : written) {
            if (options.put(option.defname(), option) != null) {
                throw StatementErrors.conflictingOptions().at(option.location() + 1);
            }
        }
        return options;
    }

    /// Returns the value of an option that needs one.
    public static DefElem.Value value(DefElem option) {
        var value = option.arg();
        if (value == null) {
            throw StatementErrors.needsParameter(option.defname());
        }
        return value;
    }
}
