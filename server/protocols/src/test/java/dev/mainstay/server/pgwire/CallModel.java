package dev.mainstay.server.pgwire;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What a session's calls store in the table `stored`, by PostgreSQL's rules for transactions. Each
/// row also shows the setting `my.tag` that the session had when it wrote the row.
public final class CallModel {

    /// The table has no key, so that a row that is written twice shows.
    public static final String SCHEMA =
            """
            CREATE TABLE stored (id int, tag text DEFAULT coalesce(current_setting('my.tag', true), ''));
            CREATE PROCEDURE commit_between(id int, divisor int) LANGUAGE plpgsql AS $$ BEGIN
                INSERT INTO stored VALUES (id); COMMIT; INSERT INTO stored VALUES ((id + 1) / divisor);
            END $$\
            """;

    /// Empties the table, and returns its rows in the form of [Expected#states].
    public static final String TAKE_ROWS =
            "WITH taken AS (DELETE FROM stored RETURNING *)"
                    + " SELECT coalesce(string_agg(id || tag, ' ' ORDER BY id), '') FROM taken";

    public enum Kind {
        INSERT("INSERT INTO stored VALUES (%d)"),
        /// A notice makes the node send its answers before it commits.
        NOTICE("DO $$BEGIN INSERT INTO stored VALUES (%d); RAISE NOTICE 'stored'; END$$"),
        SELECT("SELECT %d"),
        SET("SET my.tag = 't%d'"),
        BEGIN("BEGIN"),
        COMMIT("COMMIT"),
        ROLLBACK("ROLLBACK"),
        ERROR("SELECT %d / 0"),
        PROCEDURE("CALL commit_between(%d, 1)"),
        FAILING_PROCEDURE("CALL commit_between(%d, 0)"),
        COMMITTING_BLOCK(
                "DO $$BEGIN INSERT INTO stored VALUES (%1$d); COMMIT;"
                        + " INSERT INTO stored VALUES (%1$d + 1); END$$");

        private final String format;

        Kind(String format) {
            this.format = format;
        }

        public boolean commitsInside() {
            return this == PROCEDURE || this == FAILING_PROCEDURE || this == COMMITTING_BLOCK;
        }
    }

    /// One statement.
    public record Step(Kind kind, int number) {
        @Override
        public String toString() {
            return kind.format.formatted(number);
        }
    }

    /// What a call does if nothing is lost.
    ///
    /// @param states the stored rows before the call, and after each commit that changes them
    /// @param error the SQLSTATE with which the call fails, or empty
    public record Expected(List<String> states, String error) {

        /// Returns whether a client has told the truth about a call.
        ///
        /// @param reported the SQLSTATE of the client's exception, or empty
        /// @param isUnknown whether the client has said that the call may have committed
        public boolean allows(String reported, boolean isUnknown, String stored) {
            if (reported.isEmpty()) {
                return error.isEmpty() && stored.equals(states.getLast());
            }
            return isUnknown ? states.contains(stored) : stored.equals(states.getFirst());
        }
    }

    private static final List<Kind> SEVERAL =
            List.of(
                    Kind.INSERT,
                    Kind.INSERT,
                    Kind.NOTICE,
                    Kind.NOTICE,
                    Kind.SELECT,
                    Kind.SET,
                    Kind.BEGIN,
                    Kind.COMMIT,
                    Kind.COMMIT,
                    Kind.ROLLBACK);

    private static final List<Kind> ALONE =
            Stream.of(Kind.values()).filter(Kind::commitsInside).toList();

    private final List<String> states = new ArrayList<>(List.of(""));
    private final List<String> written = new ArrayList<>();
    private String tag = "";
    private String committedTag = "";
    private boolean isInBlock;
    private int numbers;

    /// Returns the statements of one text. One that commits inside stands alone.
    public List<Step> generate(Random random) {
        if (random.nextInt(6) == 0) {
            return List.of(step(ALONE.get(random.nextInt(ALONE.size()))));
        }
        return Stream.generate(() -> random.nextInt(25) == 0 ? Kind.ERROR : pick(random))
                .limit(random.nextInt(1, 5))
                .map(this::step)
                .toList();
    }

    private static Kind pick(Random random) {
        return SEVERAL.get(random.nextInt(SEVERAL.size()));
    }

    public Step step(Kind kind) {
        numbers += 2;
        return new Step(kind, numbers);
    }

    public static String text(List<Step> steps) {
        return steps.stream().map(Step::toString).collect(Collectors.joining("; "));
    }

    /// Runs a call that a client has wrapped in a transaction, which no statement may end.
    ///
    /// @param refusal the SQLSTATE for the `refused` statements
    public Expected runWrapped(List<Step> steps, List<Kind> refused, String refusal) {
        if (steps.stream().map(Step::kind).anyMatch(refused::contains)) {
            return new Expected(List.of(states.getLast()), refusal);
        }
        isInBlock = true;
        var all = new ArrayList<>(steps);
        all.add(step(Kind.COMMIT));
        return run(List.of(all));
    }

    public void begin() {
        isInBlock = true;
    }

    /// Runs a call, up to its first error.
    ///
    /// @param requests an implicit transaction ends after each
    public Expected run(List<List<Step>> requests) {
        int first = states.size() - 1;
        var error = "";
        for (var request : requests) {
            for (var step : request) {
                error = error.isEmpty() ? run(step) : error;
            }
            if (error.isEmpty() && !isInBlock) {
                commit();
            }
        }
        return new Expected(List.copyOf(states.subList(first, states.size())), error);
    }

    private String run(Step step) {
        switch (step.kind) {
            case INSERT, NOTICE -> written.add(step.number + tag);
            case SELECT -> {}
            case SET -> tag = "t" + step.number;
            case BEGIN -> isInBlock = true;
            case COMMIT -> commit();
            case ROLLBACK -> {
                written.clear();
                tag = committedTag;
                isInBlock = false;
            }
            case ERROR -> {
                return "22012";
            }
            case PROCEDURE, FAILING_PROCEDURE, COMMITTING_BLOCK -> {
                if (isInBlock) {
                    return "2D000";
                }
                written.add(step.number + tag);
                commit();
                written.add((step.number + 1) + tag);
            }
        }
        return step.kind == Kind.FAILING_PROCEDURE ? "22012" : "";
    }

    private void commit() {
        if (!written.isEmpty()) {
            states.add((states.getLast() + " " + String.join(" ", written)).strip());
        }
        written.clear();
        committedTag = tag;
        isInBlock = false;
    }
}
