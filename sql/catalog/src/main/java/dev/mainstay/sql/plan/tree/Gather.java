package dev.mainstay.sql.plan.tree;

import java.util.List;

/// The decision to run a [Fragment] in parallel. It depends on the settings and the transaction, so
/// it is made for each run, and is no step of the cached plan.
///
/// @param workers how many threads may help the session's own thread
/// @param nodes the names of the other members that are asked to help
/// @param ranges into how many ranges each of the fragment's divided scans is cut
public record Gather(Fragment fragment, int workers, List<String> nodes, List<Integer> ranges) {}
