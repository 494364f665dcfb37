package dev.mainstay.sql.kind;

import java.util.List;

/// The clauses of an [SqlJsonForm] that have no expression, and the typmod of its result. They fit
/// one `bigint` constant, which is never stored.
public record JsonOptions(long bits) {

    public static final JsonOptions NONE = new JsonOptions(0).withTypmod(-1);

    public enum Flag {
        UNIQUE_KEYS,
        ABSENT_ON_NULL,
        OMIT_QUOTES,
        WRAPPER,
        CONDITIONAL_WRAPPER,
        IS_SCALAR,
        IS_ARRAY,
        IS_OBJECT,
        ENCODING,
        /// A column of JSON_TABLE that acts as JSON_QUERY. A column without a flag is a JSON_VALUE.
        QUERY_COLUMN,
        EXISTS_COLUMN,
        ORDINALITY_COLUMN,
        /// The call may stand in an index or a generated column.
        IMMUTABLE
    }

    /// What a form returns ON EMPTY or ON ERROR.
    public enum Behavior {
        NULL,
        ERROR,
        TRUE,
        FALSE,
        UNKNOWN,
        EMPTY_ARRAY,
        EMPTY_OBJECT,
        DEFAULT;

        private static final List<Behavior> ALL = List.of(values());

        public String keywords() {
            return name().replace('_', ' ');
        }
    }

    private static final int ON_EMPTY_SHIFT = 24;
    private static final int ON_ERROR_SHIFT = 28;
    private static final int BEHAVIOR_MASK = 0xf;

    public boolean has(Flag flag) {
        return (bits & bit(flag)) != 0;
    }

    /// Adds the flag if `isSet`.
    public JsonOptions with(Flag flag, boolean isSet) {
        return isSet ? new JsonOptions(bits | bit(flag)) : this;
    }

    @SuppressWarnings("EnumOrdinal") // The bits are never stored.
    private static long bit(Flag flag) {
        return 1L << flag.ordinal();
    }

    public Behavior onEmpty() {
        return Behavior.ALL.get((int) (bits >> ON_EMPTY_SHIFT) & BEHAVIOR_MASK);
    }

    public Behavior onError() {
        return Behavior.ALL.get((int) (bits >> ON_ERROR_SHIFT) & BEHAVIOR_MASK);
    }

    /// Sets the behaviors, which must not have been set before.
    public JsonOptions withBehaviors(Behavior onEmpty, Behavior onError) {
        return new JsonOptions(
                bits
                        | (long) Behavior.ALL.indexOf(onEmpty) << ON_EMPTY_SHIFT
                        | (long) Behavior.ALL.indexOf(onError) << ON_ERROR_SHIFT);
    }

    public int typmod() {
        return (int) (bits >> Integer.SIZE);
    }

    public JsonOptions withTypmod(int typmod) {
        return new JsonOptions((long) typmod << Integer.SIZE | (bits & 0xffff_ffffL));
    }

    /// Returns the form that a column of JSON_TABLE acts as.
    public SqlJsonForm columnForm() {
        if (has(Flag.EXISTS_COLUMN)) {
            return SqlJsonForm.EXISTS;
        }
        return has(Flag.QUERY_COLUMN) ? SqlJsonForm.QUERY : SqlJsonForm.VALUE;
    }
}
