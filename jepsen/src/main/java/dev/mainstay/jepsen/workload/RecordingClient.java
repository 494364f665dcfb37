package dev.mainstay.jepsen.workload;

import dev.mainstay.client.MainstayException;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.Recorder;
import io.grpc.StatusRuntimeException;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One client of a workload. It records each call and its completion in the history, and takes a
/// new process number after an unknown outcome. Used by one thread.
final class RecordingClient {

    private static final int TRIES_MAX = 10;

    private final Recorder recorder;
    private final String workload;
    private long process;

    RecordingClient(Recorder recorder, String workload) {
        this.recorder = recorder;
        this.workload = workload;
        this.process = recorder.newProcess();
    }

    /// The invocation of a call.
    ///
    /// @param value has `null` for the parts that the response fills in
    record Invocation(String function, @Nullable Object value, CallMetadata about) {}

    /// One call of the SDK, or of a raw stub.
    @FunctionalInterface
    interface Call<T> {
        T run() throws InterruptedException;
    }

    /// Runs and records a call that changes nothing. Returns empty if the call failed.
    <T> Optional<T> read(Invocation question, Call<T> call, Function<T, ReplyEvents> reading)
            throws InterruptedException {
        return ask(question, true, call, reading);
    }

    /// Runs and records a call that changes state. Returns empty if the call failed or its outcome
    /// is unknown.
    <T> Optional<T> write(Invocation question, Call<T> call, Function<T, ReplyEvents> reading)
            throws InterruptedException {
        return ask(question, false, call, reading);
    }

    /// Retries a call until it gets a response. Final reads need this, because nothing is proven
    /// without them.
    static void insist(Call<Optional<?>> call) throws InterruptedException {
        for (var tries = 0; tries < TRIES_MAX; tries++) {
            if (call.run().isPresent()) {
                return;
            }
        }
        throw new IllegalStateException("no answer at the end, after " + TRIES_MAX + " tries");
    }

    /// Records data that arrived without a request, such as the events of a watch.
    void saw(Invocation question, long revision) {
        var invoke = invoke(question);
        recorder.ok(invoke, question.value(), question.about().at(revision, 0));
    }

    private <T> Optional<T> ask(
            Invocation question, boolean isRead, Call<T> call, Function<T, ReplyEvents> reading)
            throws InterruptedException {
        var invoke = invoke(question);
        T answer;
        try {
            answer = call.run();
        } catch (MainstayException e) {
            end(invoke, isRead ? FailedCalls.ofRead(e) : FailedCalls.ofWrite(e));
            return Optional.empty();
        } catch (SqlFailure e) {
            end(invoke, isRead ? e.attempt().ofRead() : e.attempt());
            return Optional.empty();
        } catch (StatusRuntimeException e) {
            var status = e.getStatus();
            end(invoke, isRead ? FailedCalls.ofRead(status) : FailedCalls.ofWrite(status));
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return Optional.empty();
        } catch (InterruptedException e) {
            end(invoke, FailedCalls.interrupted(isRead));
            throw e;
        }
        return switch (reading.apply(answer)) {
            case ReplyEvents.Ok(var value, var revision, var term) -> {
                recorder.ok(invoke, value, question.about().at(revision, term));
                yield Optional.of(answer);
            }
            case ReplyEvents.Declined(var failure) -> {
                recorder.fail(invoke, failure);
                yield Optional.empty();
            }
        };
    }

    private Event invoke(Invocation question) {
        return recorder.invoke(
                process, workload, question.function(), question.value(), question.about());
    }

    private void end(Event invoke, FailedCalls attempt) {
        if (attempt.type() == Event.Type.INFO) {
            recorder.info(invoke, attempt.failure());
            process = recorder.newProcess();
        } else {
            recorder.fail(invoke, attempt.failure());
        }
    }
}
