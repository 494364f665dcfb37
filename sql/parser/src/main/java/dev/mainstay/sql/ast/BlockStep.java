package dev.mainstay.sql.ast;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A PL/pgSQL statement (PostgreSQL's `PLpgSQL_stmt`). SQL inside it stays text, because its names
/// are resolved only when it runs. `line` counts from 1.
public sealed interface BlockStep {

    int line();

    /// `#variable_conflict`: what a name means that matches both a variable and a column.
    enum VariableConflict {
        ERROR,
        VARIABLE,
        COLUMN
    }

    /// `<<label>> DECLARE … BEGIN … EXCEPTION … END`.
    ///
    /// @param conflict null if the routine has no `#variable_conflict`
    record Block(
            @Nullable VariableConflict conflict,
            @Nullable String label,
            List<Declaration> declarations,
            List<BlockStep> steps,
            List<Handler> handlers,
            int line)
            implements BlockStep {}

    /// The declaration of a variable.
    ///
    /// @param type null for an alias
    /// @param type names a table for `%ROWTYPE`
    /// @param value the initial value, or null; for an alias, the name of the aliased variable
    /// @param cursor the query of a bound cursor, or null
    record Declaration(
            String name,
            @Nullable TypeName type,
            boolean isConstant,
            boolean isNotNull,
            @Nullable String value,
            @Nullable Cursor cursor,
            List<String> collation,
            int line) {}

    /// `CURSOR (parameters) FOR query`.
    ///
    /// @param isScroll null if neither SCROLL nor NO SCROLL is written
    record Cursor(List<Declaration> parameters, String query, @Nullable Boolean isScroll) {}

    /// An exception handler: WHEN … THEN.
    ///
    /// @param conditions condition names, or SQLSTATEs of five characters
    record Handler(List<String> conditions, List<BlockStep> steps) {}

    /// The targets of INTO, each as written: `a, b.c, d[1]`.
    ///
    /// @param isStrict whether there must be exactly one row
    record Into(List<String> targets, boolean isStrict) {}

    record Sql(String text, @Nullable Into into, int line) implements BlockStep {}

    /// PERFORM. `query` lacks the keyword SELECT.
    record Perform(String query, int line) implements BlockStep {}

    /// Dynamic SQL: an expression for the text, and the USING expressions for `$1`, `$2`, ….
    record Dynamic(String text, List<String> arguments) {}

    record Execute(Dynamic statement, @Nullable Into into, int line) implements BlockStep {}

    /// An assignment. `target` is a variable, or a field or an element of one: `a.b[1]`.
    record Assign(String target, String value, int line) implements BlockStep {}

    record If(List<Branch> branches, List<BlockStep> otherwise, int line) implements BlockStep {}

    record Branch(String condition, List<BlockStep> steps) {}

    /// CASE.
    ///
    /// @param operand null for a searched CASE; else each branch's condition is a list of values
    /// @param otherwise null if there is no ELSE
    record Case(
            @Nullable String operand,
            List<Branch> branches,
            @Nullable List<BlockStep> otherwise,
            int line)
            implements BlockStep {}

    /// LOOP, or WHILE with a `condition`.
    record Loop(@Nullable String label, @Nullable String condition, List<BlockStep> steps, int line)
            implements BlockStep {}

    /// `FOR i IN REVERSE from .. to BY step`.
    record ForInteger(
            @Nullable String label,
            String variable,
            boolean isReverse,
            String from,
            String to,
            @Nullable String step,
            List<BlockStep> steps,
            int line)
            implements BlockStep {}

    /// FOR … IN a query. Either `query` or `dynamic` is set.
    record ForQuery(
            @Nullable String label,
            List<String> targets,
            @Nullable String query,
            @Nullable Dynamic dynamic,
            List<BlockStep> steps,
            int line)
            implements BlockStep {}

    /// FOR … IN a bound cursor.
    record ForCursor(
            @Nullable String label,
            List<String> targets,
            String cursor,
            List<Option> arguments,
            List<BlockStep> steps,
            int line)
            implements BlockStep {}

    /// OPEN. A bound cursor takes `arguments`; a positional argument has the empty name.
    record Open(
            String cursor,
            @Nullable Boolean isScroll,
            @Nullable String query,
            @Nullable Dynamic dynamic,
            List<Option> arguments,
            int line)
            implements BlockStep {}

    /// FETCH, or MOVE if `into` is null.
    ///
    /// @param count an expression
    record Fetch(
            SessionStmt.FetchDirection direction,
            String count,
            String cursor,
            @Nullable Into into,
            int line)
            implements BlockStep {}

    record Close(String cursor, int line) implements BlockStep {}

    /// FOREACH … IN ARRAY.
    record ForEach(
            @Nullable String label,
            List<String> targets,
            int slice,
            String array,
            List<BlockStep> steps,
            int line)
            implements BlockStep {}

    /// EXIT or CONTINUE.
    record Exit(boolean isContinue, @Nullable String label, @Nullable String condition, int line)
            implements BlockStep {}

    record Return(@Nullable String value, int line) implements BlockStep {}

    record ReturnNext(@Nullable String value, int line) implements BlockStep {}

    /// RETURN QUERY. Either `query` or `dynamic` is set.
    record ReturnQuery(@Nullable String query, @Nullable Dynamic dynamic, int line)
            implements BlockStep {}

    /// RAISE. Without a condition, a format or options, it raises the handled error again.
    ///
    /// @param level for example `notice`
    /// @param condition a condition name or a SQLSTATE, or null
    /// @param format the message, with a `%` for each expression in `arguments`
    /// @param options the items of USING
    record Raise(
            String level,
            @Nullable String condition,
            @Nullable String format,
            List<String> arguments,
            List<Option> options,
            int line)
            implements BlockStep {}

    /// A name with a value, such as `hint = expression`.
    record Option(String name, String value) {}

    record Assert(String condition, @Nullable String message, int line) implements BlockStep {}

    /// GET [STACKED] DIAGNOSTICS. The name of each item is its target variable.
    record GetDiagnostics(boolean isStacked, List<Option> items, int line) implements BlockStep {}

    /// COMMIT or ROLLBACK.
    record EndTransaction(boolean isCommit, boolean isChained, int line) implements BlockStep {}

    record NullStatement(int line) implements BlockStep {}
}
