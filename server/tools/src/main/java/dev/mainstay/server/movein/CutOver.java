package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.Replication.seconds;
import static dev.mainstay.server.movein.SqlConnection.literal;

import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Moves the writes from the source to the target. Nothing whose time grows with the data runs
/// while the writes pause: the tables are compared before, when a difference can still stop the
/// move. For what was written since, they are compared again afterwards, between the closed source
/// and a snapshot of the target from the pause.
final class CutOver {
    /// The pause begins only when the target catches up this quickly.
    private static final Duration LAG_MAX = Duration.ofSeconds(2);

    private static final String NOT_BEGUN =
            "the cut-over was not made. Remove the cause; or add --abort, and begin again:";

    /// Gives the rest of a transaction the settings of the database, on which the rows of a view
    /// may depend. The others of [SqlConnection] stay, since they only keep our session working.
    private static final String DATABASE_SETTINGS =
            """
            SET LOCAL search_path TO DEFAULT;
            SELECT set_config(split_part(setting, '=', 1), substr(setting, strpos(setting, '=') + 1), true)
            FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) setting
            WHERE datname = current_database() AND setrole = 0
                AND setting ~* '^(timezone|[a-z]+style=|lc_|extra_float|bytea_|xml|default_text|[^=]*\\.)'
                AND setting !~ '^ha\\.';
            """;

    private final SqlConnection source;
    private final SqlConnection target;
    private final Replication replication;
    private final MoveIn.Options options;
    private final Consumer<String> out;

    CutOver(
            SqlConnection source,
            SqlConnection target,
            Replication replication,
            MoveIn.Options options,
            Consumer<String> out) {
        this.source = source;
        this.target = target;
        this.replication = replication;
        this.options = options;
        this.out = out;
    }

    /// Returns the names of the tables that differ.
    List<String> run(MoveState state) {
        var version = SchemaVersion.of(source);
        var tables = SourceTable.all(source, options.leftOut());
        checkPublished(tables);
        var schema = options.withoutLeftOut(SchemaDump.read(source));
        checkSchema(schema, state);
        var omissions = new Findings();
        RuleCopy.update(source, target, options.leftOut(), out).reportOmissions(omissions);
        omissions.print(out);
        checkRows(tables);
        compareBeforePause(tables);
        refreshViews(schema);
        var sequences = new SequenceCopy(source, target);
        sequences.run();
        while (replication.catchUp().compareTo(LAG_MAX) > 0) {
            out.accept("The cut-over waits for a lag of less than " + seconds(LAG_MAX) + ".");
        }
        WritePause.awaitObstacles(source, options.pauseMax());
        checkUnchanged(tables, version);
        MoveLock.take(target);
        var rules = RuleCopy.update(source, target, options.leftOut(), out);
        try (var pause = new WritePause(source, out);
                var snapshot = new SqlConnection(target.address())) {
            snapshot.execute("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
            List.of(source, target, snapshot).forEach(one -> one.limitWaits(options.pauseMax()));
            out.accept(
                    "If this command is killed now, the source stays closed until the next run. "
                            + SourceAccess.howToOpen(source.address()));
            out.accept("Stopping the writes on the source.");
            long start = System.nanoTime();
            var deadline = Deadline.in(options.pauseMax());
            pause.begin(deadline);
            drain(tables, version, deadline);
            if (!rules.isCurrent()) {
                throw changedMeanwhile("roles or settings have");
            }
            sequences.run();
            snapshot.execute("SELECT count(*) FROM pg_database");
            pause.makePermanent();
            openTarget(state);
            out.accept(
                    "Set %d sequences. Writes paused for %s. Connect the application to %s now."
                            .formatted(
                                    sequences.count(),
                                    seconds(Duration.ofNanos(System.nanoTime() - start)),
                                    target.address()));
            out.accept("The source is closed. " + SourceAccess.howToOpen(source.address()));
            List.of(source, target, snapshot).forEach(one -> one.limitWaits(Duration.ZERO));
            return compare(tables, snapshot);
        }
    }

    /// Waits until the target has every row that the source has.
    private void drain(List<SourceTable> tables, String version, Deadline deadline) {
        if (!replication.catchUpBy(deadline)) {
            throw new MoveInFailure(
                    "the target has not caught up within %s: run the command again"
                            .formatted(seconds(options.pauseMax())));
        }
        checkUnchanged(tables, version);
    }

    private void checkUnchanged(List<SourceTable> tables, String version) {
        if (!SchemaVersion.of(source).equals(version)) {
            throw changedMeanwhile("schema has");
        }
        checkRows(tables);
    }

    private static MoveInFailure changedMeanwhile(String what) {
        return new MoveInFailure(
                "the source's %s changed during the cut-over, which was not made: run the command again"
                        .formatted(what));
    }

    /// Finds the tables that were created during the move. One that was dropped and created again
    /// does not change the schema's digest.
    private void checkPublished(List<SourceTable> tables) {
        var findings = new Findings();
        for (var table : new Publications(source).unpublished(tables)) {
            findings.error(
                    "table " + table.name(),
                    "is not replicated: it is new, or has changed since the move began");
        }
        findings.requireNoErrors(NOT_BEGUN);
    }

    private void checkRows(List<SourceTable> tables) {
        var findings = new Findings();
        new SourceChecks(source, findings).checkRows(tables);
        findings.requireNoErrors(NOT_BEGUN);
    }

    private void compareBeforePause(List<SourceTable> tables) {
        var findings = new Findings();
        new LiveComparison(source.address(), target.address(), replication, out)
                .run(tables, findings);
        findings.requireNoErrors(NOT_BEGUN);
    }

    private void checkSchema(List<SchemaStep> schema, MoveState state) {
        var findings = new Findings(options.leftOut());
        if (!SchemaDump.digest(schema).equals(state.schemaDigest())) {
            findings.error(
                    "schema", "the source's, or --leave-out, has changed since the move began");
        }
        target.execute("BEGIN");
        PrivilegeComparison.run(source, target, findings);
        target.execute("ROLLBACK");
        findings.requireNoErrors(NOT_BEGUN);
    }

    /// Refreshes the materialized views that have rows on the source, each after those it reads.
    private void refreshViews(List<SchemaStep> schema) {
        var populated =
                source.rows(
                        "SELECT nspname || '.' || relname, format('%I.%I', nspname, relname) "
                                + SourceTable.FROM_RELATIONS
                                + "AND relkind = 'm' AND relispopulated");
        for (var step : schema) {
            for (var view : populated) {
                if (step.kind().equals("MATERIALIZED VIEW")
                        && step.name().equals(view.get(0))
                        && target.isTrue(
                                "SELECT to_regclass(" + literal(view.get(1)) + ") IS NOT NULL")) {
                    out.accept("Refreshing " + step + ".");
                    target.execute(DATABASE_SETTINGS + "REFRESH MATERIALIZED VIEW " + view.get(1));
                }
            }
        }
    }

    private List<String> compare(List<SourceTable> tables, SqlConnection snapshot) {
        try {
            var differing = new ArrayList<String>();
            for (var table : tables) {
                var sums = Checksums.of(table, source, snapshot);
                out.accept(table.name() + ": " + sums);
                if (!sums.agree()) {
                    differing.add(table.name());
                }
            }
            return differing;
        } catch (MoveInFailure e) {
            throw new MoveInFailure(
                    e.getMessage()
                            + "\n"
                            + "The target takes the writes, but not all tables were compared. Run"
                            + " the command again to drop the slot.");
        }
    }

    private void openTarget(MoveState state) {
        try {
            state.switched().write(target);
        } catch (MoveInFailure e) {
            throw new MoveInFailure(
                    e.getMessage()
                            + "\nThe target may or may not take writes, so the source stays"
                            + " closed. Run the command again, which finds out. Open the source by"
                            + " hand only if no client can reach the target. "
                            + SourceAccess.howToOpen(source.address()));
        }
    }
}
