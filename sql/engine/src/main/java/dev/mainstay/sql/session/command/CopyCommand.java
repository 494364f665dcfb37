package dev.mainstay.sql.session.command;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.access.TablePolicies;
import dev.mainstay.sql.ast.Expression.ColumnRef;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.ResTarget;
import dev.mainstay.sql.ast.SessionStmt.CopyStmt;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.copy.CopyColumn;
import dev.mainstay.sql.copy.CopyOptions;
import dev.mainstay.sql.copy.CopyReader;
import dev.mainstay.sql.copy.CopyWriter;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.DdlRules;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.service.Progress;
import dev.mainstay.sql.session.RunningStatement;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.statement.CommandTag;
import dev.mainstay.sql.session.statement.CompiledStatement;
import dev.mainstay.sql.session.statement.StatementSource;
import dev.mainstay.sql.setting.ServerVersion;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes COPY FROM STDIN and COPY TO STDOUT.
final class CopyCommand {

    private final SessionContext context;

    CopyCommand(SessionContext context) {
        this.context = context;
    }

    RunningStatement run(CopyStmt statement, CompiledStatement compiled) {
        if (statement.filename() != null) {
            throw SqlException.unsupported("COPY with a file of the server")
                    .withHint(
                            "Anyone can COPY to stdout or from stdin. psql's \\copy command also"
                                    + " works for anyone.");
        }
        var encoding = context.settings.clientEncoding();
        var options = CopyOptions.of(statement.options(), statement.isFrom(), encoding);
        context.beginStatement(true);
        context.modes.markUsed();
        var name = statement.relation();
        if (name == null) {
            try (var progress = new CopyProgress(context.progress, false, 0)) {
                return copyOut(query(statement), options, compiled, progress);
            }
        }
        var table =
                statement.isFrom()
                        ? target(statement, name)
                        : Shape18.seen(
                                context.engine().relation(name, context.work()), context.view());
        var columns = columns(statement, table);
        checkForced(options, table, columns);
        try (var progress = new CopyProgress(context.progress, statement.isFrom(), table.oid())) {
            return statement.isFrom()
                    ? copyIn(statement, options, table, columns, progress)
                    : copyOut(select(name, table, columns), options, compiled, progress);
        }
    }

    /// Resolves and locks the target table. Privileges are checked first, because the lock blocks
    /// DDL for as long as rows arrive.
    private Relation target(CopyStmt statement, RangeVar name) {
        while (true) {
            var table = context.engine().relation(name, context.work());
            context.modes.checkNotStandby("COPY");
            context.modes.checkWritable("COPY FROM");
            context.asOf.checkPresent("COPY FROM");
            checkTarget(table);
            var numbers = columns(statement, table).stream().map(Column::number).toList();
            AccessControl.checkInsert(
                    context.view(), context.identity.currentRole(), table, numbers);
            TablePolicies.checkCopyFrom(context.env, table);
            if (context.transaction().tables().lockForWriting(table.oid())) {
                long epoch = context.view().epoch();
                if (!context.renewView() || epoch == context.view().epoch()) {
                    return table;
                }
            }
            context.beginStatement(true);
        }
    }

    private static PreparableStmt query(CopyStmt statement) {
        var query = statement.query();
        if (query == null) {
            throw new IllegalArgumentException("COPY of nothing");
        }
        if (query instanceof SelectStmt select && select.into() != null) {
            throw SqlErrors.notSupported("COPY (SELECT INTO) is not supported");
        }
        return query;
    }

    /// Returns the named columns, or all columns that are not generated.
    private static List<Column> columns(CopyStmt statement, Relation table) {
        var columns = new ArrayList<Column>();
        if (statement.attlist().isEmpty()) {
            for (var column : table.columns()) {
                if (!column.isDropped() && !column.isGenerated()) {
                    columns.add(column);
                }
            }
            return columns;
        }
        for (var name : statement.attlist()) {
            var column = table.requireColumn(name);
            if (column.isGenerated()) {
                throw SqlErrors.invalidColumnReference(
                                "column \"" + name + "\" is a generated column")
                        .withDetail("Generated columns cannot be used in COPY.");
            }
            if (columns.contains(column)) {
                throw ObjectErrors.repeatedColumn(name);
            }
            columns.add(column);
        }
        return columns;
    }

    private static void checkForced(CopyOptions options, Relation table, List<Column> columns) {
        checkForced("FORCE_QUOTE", options.forceQuote(), table, columns);
        checkForced("FORCE_NOT_NULL", options.forceNotNull(), table, columns);
        checkForced("FORCE_NULL", options.forceNull(), table, columns);
    }

    private static void checkForced(
            String option, @Nullable List<String> names, Relation table, List<Column> columns) {
        for (var name : names == null ? List.<String>of() : names) {
            if (!columns.contains(table.requireColumn(name))) {
                throw SqlErrors.invalidColumnReference(
                        option + " column \"" + name + "\" not referenced by COPY");
            }
        }
    }

    private RunningStatement copyIn(
            CopyStmt statement,
            CopyOptions options,
            Relation table,
            List<Column> columns,
            CopyProgress progress) {
        var described = new ArrayList<CopyColumn>();
        var numbers = new ArrayList<Integer>();
        for (var column : columns) {
            described.add(described(column.name(), column.type(), column.typmod()));
            numbers.add(column.number());
        }
        if (statement.whereClause() != null) {
            // Errors in the condition are reported before the client begins to send.
            context.engine().checkCondition(table, statement.whereClause(), context.work());
        }
        var client = context.client.copyIn(options.isBinary(), columns.size());
        var load = new EmptyTableLoad(context, table, progress.counted(client, options.isBinary()));
        var reader =
                new CopyReader(
                        table.name(), options, described, load.source(), context.env.formats());
        if (readsAsPostgres18()) {
            reader.useEndMarkerOf18();
        }
        long rows;
        try {
            // The bulk path hides the reader from the engine, and assumes that no default runs.
            rows =
                    options.decidesByRow()
                            ? context.engine()
                                    .load(
                                            table,
                                            numbers,
                                            reader,
                                            statement.whereClause(),
                                            context.work())
                            : load.run(numbers, reader, statement.whereClause());
        } catch (SqlException e) {
            throw reader.explain(e);
        }
        load.finish();
        reader.finish();
        if (rows > 0 && context.dumps.isRestoring()) {
            // Not before the data: psql would take the lines of a refused COPY for statements.
            context.dumps.checkRestoredStems(table);
        }
        return RunningStatement.done("COPY " + rows);
    }

    /// A session that has chosen no rules gets those of the reported version, by which a client
    /// decides whether it must quote `\.`.
    private boolean readsAsPostgres18() {
        var rules = context.settings.ddlRules();
        return rules == DdlRules.AUTO
                ? context.settings.version() == ServerVersion.V18
                : rules.isAtLeast(DdlRules.V18);
    }

    /// Describes how to parse a column. A domain is parsed as its base type.
    private CopyColumn described(String name, int oid, int typmod) {
        var type = type(oid);
        return new CopyColumn(name, type.baseType(this::type), type.baseTypmod(typmod, this::type));
    }

    private PgType type(int oid) {
        return context.view().requireType(oid);
    }

    private static void checkTarget(Relation table) {
        var error =
                switch (table.kind()) {
                    case TABLE, PARTITIONED_TABLE -> null;
                    case VIEW ->
                            hasInsteadTrigger(table)
                                    ? null
                                    : wrongKind("cannot copy to view", table)
                                            .withHint(
                                                    "To enable copying to a view, provide an"
                                                            + " INSTEAD OF INSERT trigger.");
                    case MATERIALIZED_VIEW -> wrongKind("cannot copy to materialized view", table);
                    case SEQUENCE -> wrongKind("cannot copy to sequence", table);
                    case INDEX, COMPOSITE_TYPE ->
                            wrongKind("cannot copy to non-table relation", table);
                };
        if (error != null) {
            throw error;
        }
    }

    private static boolean hasInsteadTrigger(Relation view) {
        return view.triggers().stream()
                .anyMatch(trigger ->
                        trigger.isInstead() && trigger.events().contains(TriggerEvent.INSERT));
    }

    private static void checkOrigin(Relation table) {
        if (table.kind() == RelationKind.MATERIALIZED_VIEW && !table.isPopulated()) {
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "cannot copy from unpopulated materialized view \"%s\""
                                    .formatted(table.name()))
                    .withHint("Use the REFRESH MATERIALIZED VIEW command.");
        }
        var error =
                switch (table.kind()) {
                    case TABLE, MATERIALIZED_VIEW -> null;
                    case VIEW -> wrongKind("cannot copy from view", table);
                    case PARTITIONED_TABLE ->
                            wrongKind("cannot copy from partitioned table", table);
                    case SEQUENCE -> wrongKind("cannot copy from sequence", table);
                    case INDEX, COMPOSITE_TYPE ->
                            wrongKind("cannot copy from non-table relation", table);
                };
        if (error != null) {
            throw table.kind() == RelationKind.SEQUENCE
                    ? error
                    : error.withHint("Try the COPY (SELECT ...) TO variant.");
        }
    }

    private static SqlException wrongKind(String message, Relation table) {
        return SqlErrors.wrongObjectType(message + " \"" + table.name() + "\"");
    }

    /// Builds `SELECT columns FROM ONLY table`.
    private static SelectStmt select(RangeVar name, Relation table, List<Column> columns) {
        checkOrigin(table);
        var targets = new ArrayList<ResTarget>();
        for (var column : columns) {
            targets.add(
                    new ResTarget(
                            column.name(),
                            List.of(),
                            new ColumnRef(List.of(column.name()), false, -1),
                            -1));
        }
        var only = name.withInh(false).withAlias(null);
        return SelectStmt.of(targets, List.of(only));
    }

    private RunningStatement copyOut(
            PreparableStmt query,
            CopyOptions options,
            CompiledStatement compiled,
            CopyProgress progress) {
        var raw = compiled.source().raw();
        var source =
                new StatementSource(
                        compiled.source().text(), new RawStmt(query, raw.from(), raw.to()));
        var work = context.work();
        var prepared = context.engine().prepare(source, List.of(), work);
        if (!prepared.returnsRows()) {
            throw SqlErrors.notSupported("COPY query must have a RETURNING clause");
        }
        if (!prepared.isReadOnly()) {
            context.modes.checkWritable(CommandTag.of(query));
        }
        var columns = new ArrayList<CopyColumn>();
        for (var column : prepared.columns()) {
            columns.add(new CopyColumn(column.name(), column.type(), column.typmod()));
        }
        long count = 0;
        var listener = context.log.plans.listener(source.text(), prepared, Session.NO_ARGUMENTS);
        try (var rows = context.engine().run(prepared, Session.NO_ARGUMENTS, work, listener)) {
            context.tracking.notePlan(rows);
            var sink = progress.counted(context.client.copyOut(options.isBinary(), columns.size()));
            var writer = new CopyWriter(options, columns, sink, context.env.formats());
            writer.begin();
            for (var row = rows.next(); row != null; row = rows.next()) {
                writer.write(row);
                count++;
                context.progress.add(Progress.Counter.TUPLES_DONE, 1);
            }
            writer.end();
        }
        return RunningStatement.done("COPY " + count);
    }
}
