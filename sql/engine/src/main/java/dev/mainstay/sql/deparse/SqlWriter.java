package dev.mainstay.sql.deparse;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Nesting;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The output buffer of the deparser, with the current indentation and the enclosing query levels.
final class SqlWriter {

    /// The indentation of a query's clauses; and, as `PART`, of joins and the parts of CASE.
    static final int CLAUSE = 8;

    static final int PART = 4;

    /// Beyond this depth, indentation grows more slowly and wraps around, as in PostgreSQL.
    private static final int DEEPEST = 40;

    /// A query takes as much stack as this many operators.
    private static final int QUERY_LEVELS = 4;

    final CurrentNames names;
    final Formats formats;
    final DeparseStyle style;
    final DefinitionChecks checks;

    private StringBuilder out = new StringBuilder();
    private int indent;
    private int depth;
    private final boolean isLimited;
    private @Nullable DeparseLevel level;
    private List<String> reserved = List.of();

    /// Whether columns are qualified with their table's name.
    private boolean isPrefixing;

    /// Whether an outermost query with one table leaves its columns unqualified.
    private boolean omitsOnlyTable;

    /// @param isLimited true to enforce [Nesting#DEFINITION]
    SqlWriter(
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

    /// Begins to write a part that is so many levels deeper. [#ascend] ends the part.
    void descend(int levels) {
        Interrupts.check();
        depth += levels;
        if (isLimited) {
            Nesting.DEFINITION.check(depth);
        }
    }

    void ascend(int levels) {
        depth -= levels;
    }

    String text() {
        return out.toString();
    }

    SqlWriter add(String text) {
        out.append(text);
        return this;
    }

    SqlWriter name(String name) {
        return add(names.objects().quote(name));
    }

    CatalogView catalog() {
        return names.objects().catalog();
    }

    void list(List<String> names) {
        for (int i = 0; i < names.size(); i++) {
            add(i == 0 ? "" : ", ").name(names.get(i));
        }
    }

    /// Writes an opening parenthesis, except in the pretty style.
    void open() {
        add(style.isPretty() ? "" : "(");
    }

    void close() {
        add(style.isPretty() ? "" : ")");
    }

    /// Begins a clause, on a new line if the style is indented.
    ///
    /// @param before,after the change of indentation before and after the keyword
    /// @param more extra blanks for this line only
    void clause(String word, int before, int after, int more) {
        if (!style.isIndented()) {
            add(word);
            return;
        }
        indent += before;
        trim();
        int blanks =
                indent < DEEPEST
                        ? Math.max(indent, 0)
                        : (DEEPEST + (indent - DEEPEST) / PART) % DEEPEST;
        out.append('\n').append(" ".repeat(blanks + more)).append(word);
        indent = Math.max(indent + after, 0);
    }

    /// Begins a clause of a query.
    void clause(String word, int more) {
        clause(word, -CLAUSE, CLAUSE, more);
    }

    void indent(int change) {
        if (style.isIndented()) {
            indent += change;
        }
    }

    private void trim() {
        int end = out.length();
        while (end > 0 && out.charAt(end - 1) == ' ') {
            end--;
        }
        out.setLength(end);
    }

    /// Writes an item of a list, on a new line if it does not fit.
    ///
    /// @param isBroken whether to start a new line even if the item fits
    /// @return whether the item spans several lines
    boolean item(boolean canBreak, boolean isBroken, Runnable work) {
        var outer = out;
        out = new StringBuilder();
        work.run();
        var item = out;
        out = outer;
        boolean startsLine = !item.isEmpty() && item.charAt(0) == '\n';
        if (style.isIndented() && style.width() >= 0) {
            if (startsLine) {
                trim();
            } else if (canBreak) {
                int line = out.length() - (out.lastIndexOf("\n") + 1);
                if (isBroken || line + item.length() > style.width()) {
                    clause("", PART);
                }
            }
        }
        out.append(item);
        return item.indexOf("\n", startsLine ? 1 : 0) >= 0;
    }

    /// Returns the text that `work` writes, without adding it to the output.
    String capture(Runnable work) {
        var outer = out;
        int outerIndent = indent;
        out = new StringBuilder();
        work.run();
        var text = out.toString();
        out = outer;
        indent = outerIndent;
        return text;
    }

    /// Begins the query of a view. PostgreSQL 15 gives a view two hidden tables, whose names no
    /// other table gets, and so always qualifies its columns.
    void beginView() {
        omitsOnlyTable = !style.isExact() && catalog().hasShape18();
        reserved = omitsOnlyTable ? List.of() : List.of("old", "new");
    }

    /// Writes a column with its table's name.
    void qualified(Runnable work) {
        boolean outer = isPrefixing;
        isPrefixing = true;
        work.run();
        isPrefixing = outer;
    }

    void enter(DeparseLevel inner) {
        level = inner;
    }

    /// Enters a trigger's condition, in which columns are qualified with `old` and `new`.
    void enterTrigger(DeparseLevel inner) {
        level = inner;
        isPrefixing = true;
    }

    /// Returns the query level that is being written.
    DeparseLevel query() {
        return up(0);
    }

    DeparseLevel up(int levels) {
        var at = level;
        for (int i = 0; i < levels && at != null; i++) {
            at = at.parent;
        }
        if (at == null) {
            throw new IllegalStateException("no query " + levels + " levels up");
        }
        return at;
    }

    /// Returns true if any table is in scope.
    boolean hasTables() {
        for (var at = level; at != null; at = at.parent) {
            if (!at.query.range.isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /// Writes expressions whose columns go without their table's name.
    void unqualified(Runnable work) {
        boolean outer = isPrefixing;
        isPrefixing = false;
        work.run();
        isPrefixing = outer;
    }

    boolean isPrefixing() {
        return isPrefixing;
    }

    /// Writes a subquery, and then restores the level and the indentation.
    void nested(Query query, Consumer<DeparseLevel> work) {
        var outerLevel = level;
        int outerIndent = indent;
        boolean outerPrefixing = isPrefixing;
        isPrefixing = !omitsOnlyTable || outerLevel != null || query.range.size() != 1;
        var inner = new DeparseLevel(names, query, outerLevel, reserved);
        level = inner;
        descend(QUERY_LEVELS);
        work.accept(inner);
        ascend(QUERY_LEVELS);
        level = outerLevel;
        indent = outerIndent;
        isPrefixing = outerPrefixing;
    }

    /// Returns whether a table or column of an enclosing query has this name.
    boolean isInScope(String name) {
        for (var at = level; at != null; at = at.parent) {
            for (var entry : at.query.range) {
                if (name.equals(entry.alias()) || entry.columns().contains(name)) {
                    return true;
                }
            }
        }
        return false;
    }

    void collate(int collation) {
        add(" COLLATE " + names.objects().collation(collation));
    }

    void expressions(List<Expr> list, boolean showsImplicit) {
        for (int i = 0; i < list.size(); i++) {
            add(i == 0 ? "" : ", ");
            ExpressionText.write(this, list.get(i), showsImplicit);
        }
    }
}
