package dev.mainstay.jepsen.report;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The report's data other than the calls.
///
/// @param name the run's name
/// @param facts the seed, the versions and similar facts, in display order
/// @param replay the command that repeats the run
/// @param sightings the node samples in time order
/// @param capabilities for each kind of fault, the reason why it was impossible, or the empty
///   string
public record RunRecord(
        String name,
        Map<String, String> facts,
        String replay,
        List<ScopedVerdict> judgements,
        List<FaultBand> faults,
        List<NodeSample> sightings,
        Map<String, String> capabilities) {

    public RunRecord {
        facts = Collections.unmodifiableMap(new LinkedHashMap<>(facts));
        judgements = List.copyOf(judgements);
        faults = List.copyOf(faults);
        sightings = List.copyOf(sightings);
        capabilities = Collections.unmodifiableMap(new LinkedHashMap<>(capabilities));
    }

    /// Returns how often a leader was seen in a new term, not counting the first.
    public int leaderChanges() {
        return new LeaderTerms(sightings).changes().size();
    }

    public boolean isValid() {
        return judgements.stream().allMatch(judgement -> judgement.verdict().isValid());
    }
}
