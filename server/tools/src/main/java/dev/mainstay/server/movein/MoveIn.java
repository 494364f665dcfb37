package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.SqlConnection.identifier;
import static dev.mainstay.server.movein.SqlConnection.literal;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks, makes or aborts the move of one database. Each step first asks the servers what an
/// earlier run has done. Failures are [MoveInFailure]s. One thread uses an instance.
public final class MoveIn implements AutoCloseable {
    private static final int OLDEST_VERSION = 15;

    /// The data format from which every node refuses the settings that it would ignore.
    private static final int OLDEST_FORMAT = 6;

    private static final String IS_MAINSTAY =
            "SELECT count(*) > 0 FROM pg_extension WHERE extname = 'mainstay'";

    private static final String NOT_COMPARED =
            "an earlier run made the cut-over, and may not have compared all tables. The target"
                    + " takes the writes, and the move is cleaned up now.";

    /// @param leftOut the names of objects that are not moved, as the report shows them
    /// @param pauseMax when the cut-over gives up, and the source takes writes again
    public record Options(Set<String> leftOut, Duration pauseMax) {
        List<SchemaStep> withoutLeftOut(List<SchemaStep> steps) {
            return steps.stream().filter(step -> !leftOut.contains(step.name())).toList();
        }
    }

    private final SqlConnection source;
    private final SqlConnection target;

    /// A session in another database of the target, for use while the target's may not exist.
    private final SqlConnection cluster;

    private final Options options;
    private final Consumer<String> out;

    public MoveIn(
            ServerAddress source, ServerAddress target, Options options, Consumer<String> out) {
        this.source = new SqlConnection(source);
        this.target = new SqlConnection(target);
        this.cluster = new SqlConnection(target.inDatabase("postgres"));
        this.options = options;
        this.out = out;
    }

    /// Reports what stands in the way of a move, and leaves both sides as they were.
    public void check() {
        if (SourceAccess.isClosed(source)) {
            throw new MoveInFailure(sourceIsClosed());
        }
        checkServers();
        if (state(source) != null) {
            throw new MoveInFailure("the move has begun already: go on without --check");
        }
        findObstacles();
    }

    /// Begins or continues the move, and makes the cut-over if `isCutOverWanted` says so.
    public void run(BooleanSupplier isCutOverWanted) {
        if (SourceAccess.isClosed(source)) {
            recoverClosedSource();
        }
        checkServers();
        MoveLock.take(source);
        var replication = replication(source);
        var state = state(source);
        if (state == null) {
            findObstacles();
            state = copySchema();
        } else if (state.isSwitched()) {
            cleanUp(replication);
            throw new MoveInFailure(
                    NOT_COMPARED + " The source is open: keep all clients away from it.");
        } else {
            WritePause.resumeIfReadOnly(source, out);
        }
        replication.start(SourceTable.all(source, options.leftOut()));
        replication.awaitCopy();
        out.accept(
                "The target has caught up, in " + Replication.seconds(replication.catchUp()) + ".");
        boolean isCutOver = isCutOverWanted.getAsBoolean();
        // The sessions may have been idle for days at the prompt.
        reconnect();
        if (!isCutOver) {
            var _ = RuleCopy.update(source, target, options.leftOut(), out);
            out.accept(
                    "The target keeps following. Run the command again with --cut-over or"
                            + " --abort.");
            return;
        }
        var differing = new CutOver(source, target, replication, options, out).run(state);
        cleanUp(replication);
        if (!differing.isEmpty()) {
            throw new MoveInFailure(
                    "the target takes the writes, but these tables differed at the cut-over: %s.%nThe source still has their rows."
                            .formatted(String.join(", ", differing)));
        }
        out.accept("The move is complete. All checksums agree, and the source stays closed.");
    }

    /// Opens a source that a run has closed, if that run ended before the target took writes. Else
    /// cleans up what is left, and fails.
    private void recoverClosedSource() {
        try (var access = SourceAccess.connect(source.address())) {
            var state = stateOfClosedSource(access);
            if (state == null) {
                throw new MoveInFailure(sourceIsClosed());
            }
            if (state.isSwitched()) {
                var replication = replication(access.session());
                replication.stopTarget();
                replication.dropSlot();
                MoveState.remove(target);
                throw new MoveInFailure(NOT_COMPARED + "\n" + sourceIsClosed());
            }
            access.openDatabase();
            out.accept(WritePause.RESUMED);
        } catch (MoveInFailure e) {
            throw e.isTransient() ? new MoveInFailure(e.getMessage() + "\n" + sourceIsClosed()) : e;
        }
    }

    /// Reads the state, once no other command can change it.
    private @Nullable MoveState stateOfClosedSource(SourceAccess access) {
        checkTarget();
        if (hasDatabase()) {
            MoveLock.take(target);
        }
        return state(access.session());
    }

    private String sourceIsClosed() {
        return "%s is closed, as a cut-over leaves it, and the target may have taken writes. %s"
                .formatted(source.address(), SourceAccess.howToOpen(source.address()));
    }

    /// Removes the move from both sides, or from the source alone if the target is unreachable.
    public void abort() {
        if (SourceAccess.isClosed(source) && !tryOpenForAbort()) {
            return;
        }
        MoveLock.take(source);
        var replication = replication(source);
        var state =
                stateToAbort(() -> {
                    checkServers();
                    return state(source);
                });
        if (state != null) {
            WritePause.resumeIfReadOnly(source, out);
            replication.stopTarget();
            MoveState.remove(target);
            out.accept(
                    "The copy stays in " + target.address() + ". Drop it before you begin again.");
        }
        replication.dropSlot();
        new Publications(source).drop();
        out.accept("The source has no slot and no publication of the move.");
        if (SourceAccess.isReadOnly(source)) {
            out.accept("The source is read-only, and stays so: the target may have taken writes.");
        }
    }

    /// Opens the closed source if the target is known to have taken no writes. Else drops the slot,
    /// which is all that can be done from outside, and returns false.
    private boolean tryOpenForAbort() {
        try (var access = SourceAccess.connect(source.address())) {
            if (stateToAbort(() -> stateOfClosedSource(access)) != null) {
                access.openDatabase();
                out.accept(WritePause.RESUMED);
                return true;
            }
            replication(access.session()).dropSlot();
            out.accept("The source has no slot of the move.\n" + sourceIsClosed());
            return false;
        }
    }

    /// Returns null if there is no move, or if the target is unreachable.
    private @Nullable MoveState stateToAbort(Supplier<@Nullable MoveState> reader) {
        try {
            var state = reader.get();
            if (state != null && state.isSwitched()) {
                throw new MoveInFailure("the cut-over is made: run the command without --abort");
            }
            return state;
        } catch (MoveInFailure e) {
            if (!e.isTransient()) {
                throw e;
            }
            out.accept("Only the source is cleaned up. " + e.getMessage());
            return null;
        }
    }

    private Replication replication(SqlConnection onSource) {
        return new Replication(onSource, source.address().database(), target, out);
    }

    private void checkServers() {
        if (source.isTrue(IS_MAINSTAY) || source.majorVersion() < OLDEST_VERSION) {
            throw new MoveInFailure(
                    source.address() + " must be a PostgreSQL of version 15 or newer");
        }
        checkTarget();
    }

    private void checkTarget() {
        if (!cluster.isTrue(IS_MAINSTAY)) {
            throw new MoveInFailure(target.address() + " is not a Mainstay: name one with --to");
        }
        if (!cluster.value("SHOW is_superuser").equals("on")) {
            throw new MoveInFailure(target.address() + ": log in as a superuser");
        }
    }

    private void reconnect() {
        try {
            source.execute("SELECT 1");
        } catch (MoveInFailure _) {
            source.close();
        }
        target.close();
        MoveLock.take(source);
    }

    private boolean hasDatabase() {
        return cluster.isTrue(
                "SELECT true FROM pg_database WHERE datname = "
                        + literal(target.address().database()));
    }

    private @Nullable MoveState state(SqlConnection onSource) {
        var state = hasDatabase() ? MoveState.read(target) : null;
        if (state != null
                && !state.source()
                        .equals(MoveState.identify(onSource, source.address().database()))) {
            throw new MoveInFailure(
                    target.address() + " is the target of a move from another source");
        }
        return state;
    }

    private void findObstacles() {
        var findings = new Findings(options.leftOut());
        if (!cluster.isTrue(
                "SELECT min(cluster_format) >= " + OLDEST_FORMAT + " FROM ha.upgrade_status")) {
            findings.error("target", "must first finish its upgrade to this version");
        }
        if (new Publications(source).exist()) {
            findings.error(
                    "source", "has the publications of another move: add --abort to drop them");
        }
        new SourceChecks(source, findings).checkAll(SourceTable.all(source, options.leftOut()));
        var schema = SchemaDump.read(source);
        if (!hasDatabase()) {
            tryInScratchDatabase(schema, findings);
        } else if (target.isTrue(
                "SELECT count(*) > 0 " + SourceTable.FROM_RELATIONS + " AND relkind <> 'i'")) {
            // After a finished move these tables are the application's only current data.
            var advice =
                    SourceAccess.isReadOnly(source)
                            ? "has tables, and may be in use since an earlier move: name another"
                                    + " with --to"
                            : "has tables: drop it if nothing uses it, or name another with --to";
            findings.error(target.address().toString(), advice);
            tryInScratchDatabase(schema, findings);
        } else {
            load(target, schema, findings);
            target.execute("ROLLBACK");
        }
        for (var name : options.leftOut()) {
            if (!findings.mentions(name)
                    && schema.stream().noneMatch(step -> step.name().equals(name))) {
                findings.error("--leave-out " + name, "the source has no such object or rule");
            }
        }
        findings.print(out);
        if (findings.errors() > 0) {
            throw new MoveInFailure(
                    "the move cannot begin, and nothing was changed. Mend each error, or name its"
                            + " object or rule with --leave-out");
        }
        out.accept("Nothing stands in the way of the move.");
    }

    private void tryInScratchDatabase(List<SchemaStep> schema, Findings findings) {
        var name = "move_in_check_" + UUID.randomUUID().toString().substring(0, 8);
        createDatabase(name);
        try (var scratch = new SqlConnection(target.address().inDatabase(name))) {
            load(scratch, schema, findings);
        } finally {
            cluster.execute("DROP DATABASE " + name + " (FORCE)");
        }
    }

    private void createDatabase(String name) {
        var locale = SourceLocale.of(source).options(cluster);
        cluster.execute("CREATE DATABASE " + identifier(name) + " TEMPLATE template0" + locale);
    }

    /// Creates the rules and the schema in a transaction that the caller must end.
    private void load(SqlConnection into, List<SchemaStep> schema, Findings findings) {
        SourceLocale.of(source).checkTarget(source, into, findings);
        var rules = new RuleCopy(source, into, options.leftOut());
        into.execute("BEGIN");
        VersionSettings.apply(source.majorVersion(), into);
        rules.apply();
        new SchemaLoad(into, findings).run(schema, options.leftOut());
        // A setting may name an object of the schema.
        rules.apply();
        rules.reportDifferences(target.address().database(), findings);
        rules.checkCustomSettings(schema, findings);
        rules.reportOmissions(findings);
        PrivilegeComparison.run(source, into, findings);
    }

    private MoveState copySchema() {
        var schema = SchemaDump.read(source);
        if (!hasDatabase()) {
            createDatabase(target.address().database());
        }
        var findings = new Findings(options.leftOut());
        load(target, schema, findings);
        findings.requireNoErrors("the source has changed since the check:");
        var state =
                new MoveState(
                        false,
                        MoveState.identify(source, source.address().database()),
                        SchemaDump.digest(options.withoutLeftOut(schema)));
        state.write(target);
        target.execute("COMMIT");
        out.accept("Copied the roles and the schema to " + target.address() + ".");
        return state;
    }

    /// Removes the move after the cut-over. The state goes last, so that a later run can finish.
    private void cleanUp(Replication replication) {
        replication.stopTarget();
        replication.dropSlot();
        new Publications(source).drop();
        MoveState.remove(target);
    }

    @Override
    public void close() {
        source.close();
        target.close();
        cluster.close();
    }
}
