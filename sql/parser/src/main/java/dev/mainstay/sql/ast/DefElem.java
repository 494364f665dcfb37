package dev.mainstay.sql.ast;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// An option with a name and usually a value, as in `WITH (fillfactor = 70)`.
///
/// @param defnamespace the prefix of a dotted name, such as `toast`, or null
/// @param arg null if only the name is written
public record DefElem(
        @Nullable String defnamespace, String defname, @Nullable Value arg, int location) {

    public sealed interface Value
            permits Scalar, Names, Star, Roles, TypeName, SessionStmt.VariableSetStmt {

        /// Returns the value as plain text.
        String text();
    }

    public record Scalar(Constant value) implements Value {
        @Override
        public String text() {
            return value.text();
        }
    }

    /// A list of names or strings, or the parts of one qualified name.
    public record Names(List<String> names) implements Value {
        @Override
        public String text() {
            return String.join(".", names);
        }
    }

    public record Star() implements Value {
        @Override
        public String text() {
            return "*";
        }
    }

    public record Roles(List<RoleSpec> roles) implements Value {
        @Override
        public String text() {
            return String.join(", ", roles.stream().map(RoleSpec::text).toList());
        }
    }

    /// Returns the value as text, or null if only the name is written.
    public @Nullable String text() {
        return arg == null ? null : arg.text();
    }
}
