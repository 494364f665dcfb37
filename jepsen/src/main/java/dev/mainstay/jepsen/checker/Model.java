package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Op;
import java.util.List;
import java.util.Set;

/// The sequential specification of an object, for [Linearizability]. A state is a small number from
/// 0, and each call either fits a state or does not.
///
/// The object consists of independent parts, such as the keys of a store. It is linearizable if
/// every part is.
public interface Model {

    /// The result of [Step#from] for a state that the call does not fit.
    int IMPOSSIBLE = Integer.MIN_VALUE;

    /// Returns the name of the part that the call accesses.
    Object part(Op op);

    /// Returns the state of every part before the first call.
    int initial();

    /// Converts one part's operations to calls, in invocation order. Omits calls that carry no
    /// information: those with neither an effect nor a response, and those whose effect can be
    /// dropped without making a linearizable history non-linearizable.
    List<Call> calls(List<Op> ops);

    /// Returns true if removing `gone` cannot make a linearizable history non-linearizable.
    /// Counterexamples are shrunk only by such removals.
    boolean mayGo(List<Call> kept, Set<Call> gone);

    /// Describes the call in words, such as `wrote 5`.
    String describe(Call call);

    /// One call, as the search sees it.
    ///
    /// @param end the event index before which the call took effect; [Op#NEVER] if it may have had
    ///   no effect
    record Call(Op op, long begin, long end, Step step) {

        /// Returns this call as it appears in the history cut off at event index `place`.
        Call asOf(long place) {
            return end <= place ? this : new Call(op, begin, Op.NEVER, step);
        }
    }

    /// The effect of a call on a state.
    interface Step {

        /// Returns the state after the call, or [#IMPOSSIBLE] if the call cannot happen in this
        /// state.
        int from(int state);

        /// Returns the only state in which the call can happen, or [#IMPOSSIBLE] if there are
        /// several.
        int sees();

        /// Returns the state that the call produces, or [#IMPOSSIBLE] for a read, which changes
        /// nothing.
        int brings();

        default boolean isObservation() {
            return brings() == IMPOSSIBLE;
        }
    }
}
