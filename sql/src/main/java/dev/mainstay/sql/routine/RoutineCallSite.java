package dev.mainstay.sql.routine;

import org.jspecify.annotations.Nullable;

/// A place from which a function is called, perhaps often: by one expression of a statement, or by
/// a trigger.
final class RoutineCallSite {

    final Signature signature;

    /// What it gives, without any value.
    final RoutineResults shape;

    final RoutineExecutor.Body body;

    /// The catalog's state for which it was made.
    final long epoch;

    /// The frame of an earlier call, with all that it has compiled; null while one is at work.
    private @Nullable Frame idle;

    RoutineCallSite(
            Signature signature, RoutineResults shape, RoutineExecutor.Body body, long epoch) {
        this.signature = signature;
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

    /// After a call that went well.
    void giveBack(Frame frame) {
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
