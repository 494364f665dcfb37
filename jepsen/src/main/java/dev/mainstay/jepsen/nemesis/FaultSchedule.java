package dev.mainstay.jepsen.nemesis;

import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.Recorder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Injects faults one after another, or two at a time, chosen randomly from a seed. Runs on its
/// caller's thread.
///
/// Between rounds the cluster is healed and must serve requests. At the end every fault is undone,
/// even if one failed to begin or heal, or the thread is interrupted.
public final class FaultSchedule {

    private final Arena arena;
    private final Recorder recorder;
    private final List<Nemesis> able = new ArrayList<>();
    private final Map<String, String> left = new LinkedHashMap<>();
    private final FaultPace pace;
    private final Time time;
    private final FaultRound.Planner planner;
    private final List<Done> done = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final List<Open> open = new ArrayList<>();
    private final Map<String, Set<Integer>> targets = new TreeMap<>();

    /// The clock and sleeping, which tests replace.
    interface Time {
        long nanos();

        void sleep(Duration duration) throws InterruptedException;
    }

    private static final Time REAL =
            new Time() {
                @Override
                public long nanos() {
                    return System.nanoTime();
                }

                @Override
                public void sleep(Duration duration) throws InterruptedException {
                    Thread.sleep(duration);
                }
            };

    /// @param since when the fault had taken effect, on the history's clock
    private record Open(Nemesis nemesis, Fault fault, Event event, long since) {}

    /// A healed fault with its evidence.
    public record Done(
            String name,
            String description,
            List<Integer> targets,
            boolean isProven,
            String trace) {

        public Done {
            targets = List.copyOf(targets);
        }
    }

    /// The result of a schedule.
    ///
    /// @param problems the reasons to fail the run: a fault without evidence, a fault that could
    ///   not begin or heal, or a node that does not serve after a fault
    /// @param left the skipped nemeses, each with the reason
    /// @param targets the nodes that each nemesis acted on, even in an interrupted fault
    public record Result(
            List<Done> faults,
            List<String> problems,
            Map<String, String> left,
            Map<String, Set<Integer>> targets) {

        public Result {
            targets = Map.copyOf(targets);
            faults = List.copyOf(faults);
            problems = List.copyOf(problems);
            left = Map.copyOf(left);
        }
    }

    public FaultSchedule(
            Arena arena, Recorder recorder, List<Nemesis> nemeses, FaultPace pace, long seed) {
        this(arena, recorder, nemeses, pace, seed, REAL);
    }

    FaultSchedule(
            Arena arena,
            Recorder recorder,
            List<Nemesis> nemeses,
            FaultPace pace,
            long seed,
            Time time) {
        this.arena = arena;
        this.recorder = recorder;
        this.pace = pace;
        this.time = time;
        for (var nemesis : nemeses) {
            var obstacle = nemesis.obstacle(arena);
            if (obstacle.isEmpty()) {
                able.add(nemesis);
            } else {
                left.put(Nemeses.name(nemesis), obstacle.get());
            }
        }
        this.planner = new FaultRound.Planner(able, pace, arena.voters(), seed);
    }

    /// Injects faults for this long, and then heals the last of them.
    public Result run(Duration atMost) throws InterruptedException {
        var deadline = time.nanos() + atMost.toNanos();
        var isCutShort = true;
        try {
            if (able.isEmpty()) {
                sleepUntil(deadline, atMost);
            }
            while (!able.isEmpty() && time.nanos() - deadline < 0) {
                play(planner.next(), deadline);
            }
            recover("at the end");
            isCutShort = false;
        } finally {
            // Healing must not be cut short by the same interruption that ended the run.
            var isInterrupted = Thread.interrupted();
            var found = problems.size();
            healAll();
            if (isCutShort) {
                // The interrupted faults may have had no time to leave evidence.
                problems.subList(found, problems.size()).clear();
            }
            problems.addAll(Repair.all(arena));
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
        return result();
    }

    /// Returns the result so far, which is valid even after [#run] was interrupted.
    public Result result() {
        return new Result(done, problems, left, targets);
    }

    private void play(FaultRound round, long deadline) throws InterruptedException {
        var first = round.first();
        var names = Nemeses.name(first.nemesis());
        if (!begin(first)) {
            names += ", which did not begin";
        } else if (round.second().isPresent()) {
            var company = round.second().get();
            names += " with " + Nemeses.name(company.planned().nemesis());
            sleepUntil(deadline, company.after());
            if (begin(company.planned())) {
                overlap(first.lasts().minus(company.after()), company.planned().lasts(), deadline);
            }
        } else {
            sleepUntil(deadline, first.lasts());
        }
        healAll();
        sleepUntil(deadline, round.rest());
        recover("after " + names);
    }

    /// Waits out two active faults. The shorter fault is healed first, unless the other fault hides
    /// its evidence.
    private void overlap(Duration first, Duration second, long deadline)
            throws InterruptedException {
        var isFirst = first.compareTo(second) <= 0;
        var shorter = isFirst ? first : second;
        var longer = isFirst ? second : first;
        sleepUntil(deadline, shorter);
        var early = isFirst ? open.getFirst() : open.getLast();
        if (!isHidden(early)) {
            open.remove(early);
            heal(early);
        }
        sleepUntil(deadline, longer.minus(shorter));
    }

    /// Returns true if another fault may keep this fault's targets down or paused, so that this
    /// fault leaves no evidence.
    private boolean isHidden(Open fault) {
        return fault.nemesis().takes(arena.voters()) > 0
                && open.stream()
                        .filter(other -> !other.equals(fault) && isOnProcesses(other))
                        .anyMatch(other -> hitsAllOf(fault, other));
    }

    private static boolean hitsAllOf(Open fault, Open other) {
        return other.fault().targets().containsAll(fault.fault().targets());
    }

    private static boolean isOnProcesses(Open fault) {
        return fault.nemesis().worksOn().equals(CompositeNemesis.PROCESSES);
    }

    private void sleepUntil(long deadline, Duration atMost) throws InterruptedException {
        var left = Duration.ofNanos(deadline - time.nanos());
        var duration = atMost.compareTo(left) < 0 ? atMost : left;
        if (duration.isPositive()) {
            time.sleep(duration);
        }
    }

    private boolean begin(FaultRound.Planned planned) throws InterruptedException {
        var nemesis = planned.nemesis();
        // Recorded first: its effects must not come before it in the history.
        var event = recorder.fault(Nemeses.name(nemesis), null);
        try {
            var fault = nemesis.begin(arena, planned.random());
            open.add(new Open(nemesis, fault, event, recorder.nanos()));
            targets.computeIfAbsent(Nemeses.name(nemesis), _ -> new TreeSet<>())
                    .addAll(fault.targets());
            return true;
        } catch (IOException | RuntimeException e) {
            throwIfInterrupted(nemesis, event);
            failed(nemesis, event, "could not begin: " + e);
            healAll();
            problems.addAll(Repair.all(arena));
            return false;
        } catch (InterruptedException e) {
            interrupted(event);
            throw e;
        }
    }

    private void healAll() throws InterruptedException {
        while (!open.isEmpty()) {
            // Heals process faults first, because other faults may wait for evidence that only a
            // running node produces.
            var next = open.stream().filter(FaultSchedule::isOnProcesses).findFirst();
            var fault = next.orElseGet(open::getLast);
            open.remove(fault);
            heal(fault);
        }
    }

    private void heal(Open fault) throws InterruptedException {
        try {
            long until = recorder.nanos();
            healed(fault, until, fault.fault().heal());
        } catch (IOException | RuntimeException e) {
            throwIfInterrupted(fault.nemesis(), fault.event());
            failed(fault.nemesis(), fault.event(), "could not heal: " + e);
            // The rest of the round is given up: what is still open is undone here as well.
            problems.addAll(Repair.all(arena));
        } catch (InterruptedException e) {
            interrupted(fault.event());
            throw e;
        }
    }

    private void healed(Open fault, long until, Fault.Evidence evidence) {
        var name = Nemeses.name(fault.nemesis());
        var targets = fault.fault().targets();
        var entry =
                new Done(
                        name,
                        fault.fault().description(),
                        targets,
                        evidence.isProven(),
                        evidence.trace());
        done.add(entry);
        if (!evidence.isProven()) {
            problems.add("%s left no trace: %s".formatted(name, evidence.trace()));
        }
        evidence.violation().ifPresent(what -> problems.add("under %s, %s".formatted(name, what)));
        var value = new LinkedHashMap<String, Object>();
        value.put("description", entry.description());
        value.put("targets", targets.stream().map(Integer::longValue).toList());
        value.put("since", fault.since());
        value.put("until", until);
        value.put("proven", evidence.isProven());
        value.put("trace", evidence.trace());
        recorder.healed(fault.event(), value);
    }

    /// Throws if the thread was interrupted, because the interrupt is then the cause of the
    /// failure.
    private void throwIfInterrupted(Nemesis nemesis, Event event) throws InterruptedException {
        if (Thread.interrupted()) {
            interrupted(event);
            throw new InterruptedException(Nemeses.name(nemesis));
        }
    }

    /// Records an interrupted fault's end, without counting it as a problem.
    private void interrupted(Event event) {
        recorder.healed(event, Map.of("proven", false, "trace", "interrupted"));
    }

    private void failed(Nemesis nemesis, Event event, String why) {
        problems.add(Nemeses.name(nemesis) + " " + why);
        recorder.healed(event, Map.of("proven", false, "trace", why));
    }

    private void recover(String when) throws InterruptedException {
        for (var node : ArenaQueries.all(arena)) {
            if (!arena.isRunning(node)) {
                problems.add("%s: n%d does not run".formatted(when, node));
            }
        }
        problems.addAll(Repair.all(arena));
        var silent = arena.awaitServing(pace.recovery());
        if (!silent.isEmpty()) {
            problems.add(
                    "%s: %s did not serve within %d s"
                            .formatted(
                                    when, ArenaQueries.names(silent), pace.recovery().toSeconds()));
        }
    }
}
