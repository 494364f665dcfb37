package dev.mainstay.sql.routine;

import org.jspecify.annotations.Nullable;

/// The cached state of one caller of a routine: an expression in a statement, or a trigger.
final class RoutineCallSite {

    final Signature signature;
    final RoutineExecutor.Callee callee;

    /// An empty result, which describes the result type.
    final RoutineResults shape;

    /// Null until the first call if the routine has settings of its own.
    RoutineExecutor.@Nullable Body body;

    /// The catalog epoch for which the site is valid.
    final long epoch;

    /// The frame of an earlier call, kept for its compiled expressions; null while it is in use.
    private @Nullable Frame idle;

    RoutineCallSite(
            Signature signature,
            RoutineExecutor.Callee callee,
            RoutineResults shape,
            RoutineExecutor.@Nullable Body body,
            long epoch) {
        this.signature = signature;
        this.callee = callee;
        this.shape = shape;
        this.body = body;
        this.epoch = epoch;
    }

    Frame take(RoutineHost host, CompiledRoutine code, RoutineResults results) {
        var frame = idle;
        if (frame == null) {
            return new Frame(host, code, results);
        }
        idle = null;
        frame.begin(results);
        return frame;
    }

    /// Keeps the frame of a successful call for reuse.
    void release(Frame frame) {
        if (idle == null) {
            idle = frame;
        } else {
            frame.close();
        }
    }

    void close() {
        if (idle != null) {
            idle.close();
            idle = null;
        }
    }
}
