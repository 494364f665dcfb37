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

    /// What [Step#from] says of a state that the call does not fit.
    int IMPOSSIBLE = Integer.MIN_VALUE;

    /// Name of the part that the call is about.
    Object part(Op op);

    /// State of every part before the first call.
    int initial();

    /// The calls of one part, in the order of their beginnings. Left out are those that tell
    /// nothing: they had no effect and no answer, or an effect that could be taken away without
    /// making a possible history impossible.
    List<Call> calls(List<Op> ops);

    /// Returns true if removing `gone` cannot make a linearizable history non-linearizable.
    /// Counterexamples are shrunk only by such removals.
    boolean mayGo(List<Call> kept, Set<Call> gone);

    /// The call in words, such as `wrote 5`.
    String describe(Call call);

    /// @param end place in the order of events before which it took effect; [Op#NEVER] if it may
    ///   have had none
    record Call(Op op, long begin, long end, Step step) {

        /// The same, if all that is known were known at this place already.
        Call asOf(long place) {
            return end <= place ? this : new Call(op, begin, Op.NEVER, step);
        }
    }

    /// What a call does to a state.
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
