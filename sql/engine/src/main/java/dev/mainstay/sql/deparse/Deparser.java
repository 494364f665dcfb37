package dev.mainstay.sql.deparse;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.type.Formats;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Turns analyzed expressions and queries back into SQL. It is immutable and thread-safe.
public final class Deparser {

    private final CurrentNames names;
    private final Formats formats;
    private final DeparseStyle style;

    /// True for the text of a new definition, whose depth is limited.
    private final boolean isLimited;

    private final DefinitionChecks checks;

    public Deparser withChecks(DefinitionChecks other) {
        return new Deparser(names, formats, style, isLimited, other);
    }

    /// Returns a deparser for text that will be run to create the definitions again.
    public Deparser forDump() {
        return new Deparser(names.forDump(), formats, style, isLimited, checks);
    }

    /// Returns a deparser for the body of a function, which writes parameters by name.
    public Deparser ofFunction(Routine routine) {
        return new Deparser(names.ofFunction(routine), formats, style, isLimited, checks);
    }

    private Deparser(CurrentNames names, Formats formats, DeparseStyle style, boolean isLimited) {
        this(names, formats, style, isLimited, DefinitionChecks.NONE);
    }

    private Deparser(
            CurrentNames names,
            Formats formats,
            DeparseStyle style,
            boolean isLimited,
            DefinitionChecks checks) {
        this.checks = checks;
        this.isLimited = isLimited;
        this.names = names;
        this.formats = formats;
        this.style = style;
    }

    /// Returns a deparser for SQL that the catalog stores. Its names do not depend on the search
    /// path. It throws 54001 for a definition that nests too deeply.
    public static Deparser forStorage(CatalogView catalog) {
        var names = afterRenaming(catalog, catalog).names;
        return new Deparser(names, Formats.DEFAULT, DeparseStyle.STORED, true);
    }

    /// Returns a deparser for stored SQL that was analyzed in the catalog `before` a rename.
    public static Deparser afterRenaming(CatalogView before, CatalogView after) {
        var names = new CurrentNames(new ObjectNameText(after, true), before);
        return new Deparser(names, Formats.DEFAULT, DeparseStyle.STORED, false);
    }

    /// Returns a deparser for display. It qualifies only the names that the search path would not
    /// find.
    public static Deparser forUsers(CatalogView catalog, Formats formats, DeparseStyle style) {
        return forUsers(catalog, catalog, formats, style);
    }

    /// Returns a deparser for display of SQL that was analyzed in the catalog `before` a rename.
    public static Deparser forUsers(
            CatalogView before, CatalogView after, Formats formats, DeparseStyle style) {
        var names = new CurrentNames(new ObjectNameText(after, false), before);
        return new Deparser(names, formats, style, false);
    }

    /// Deparses an expression over the columns of `relation`, which is range table entry 1.
    public String expression(Expr expression, @Nullable Relation relation) {
        return StatementErrors.guardDepth(() -> {
            var own = names.with(relation);
            var writer = new SqlWriter(own, formats, style, isLimited, checks);
            if (relation != null) {
                writer.enter(DeparseLevel.of(own, relation));
            }
            ExpressionText.write(writer, expression, false);
            return writer.text();
        });
    }

    /// Writes a constant without its type.
    String literal(Expr.Const constant) {
        var writer = new SqlWriter(names, formats, style, isLimited, checks);
        LiteralText.write(writer, constant, LiteralText.Label.NEVER);
        return writer.text();
    }

    /// Deparses the WHEN condition of a trigger.
    public String triggerCondition(Expr expression, Relation table) {
        return StatementErrors.guardDepth(() -> {
            var writer = new SqlWriter(names, formats, style, isLimited, checks);
            writer.enterTrigger(DeparseLevel.ofTrigger(names, table));
            ExpressionText.write(writer, expression, false);
            return writer.text();
        });
    }

    /// Deparses an expression, in parentheses unless it is a column or looks like a call.
    public String operand(Expr expression, @Nullable Relation relation) {
        var text = expression(expression, relation);
        boolean isCall = FromText.looksLikeCall(expression);
        return isCall || expression instanceof Expr.Var ? text : "(" + text + ")";
    }

    /// Deparses a SELECT, without a semicolon.
    ///
    /// @param columns the names for the result columns; empty to keep the query's own
    public String query(Query query, List<String> columns) {
        return StatementErrors.guardDepth(() -> {
            var writer = new SqlWriter(names, formats, style, isLimited, checks);
            writer.beginView();
            var names = columns.isEmpty() ? QueryText.names(query) : columns;
            QueryText.write(writer, query, names, true);
            return writer.text();
        });
    }

    /// Deparses a statement in the body of a function.
    public String statement(Query query) {
        return StatementErrors.guardDepth(() -> {
            var writer = new SqlWriter(names, formats, style, isLimited, checks);
            writer.indent(1);
            QueryText.write(writer, query, QueryText.names(query), false);
            return writer.text();
        });
    }
}
