package dev.mainstay.jepsen.workload;

import dev.mainstay.client.jdbc.MainstayDriver;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// All workloads by name. Immutable.
public final class Workloads {

    /// The name of the workload that needs [WorkloadTarget#archive].
    public static final String ARCHIVE = ArchiveWorkload.NAME;

    private static final Map<String, Supplier<Workload>> ALL = all();

    private Workloads() {}

    private static Map<String, Supplier<Workload>> all() {
        Map<String, Supplier<Workload>> all = new LinkedHashMap<>();
        for (Supplier<Workload> maker :
                List.<Supplier<Workload>>of(
                        RegisterWorkload::new,
                        CasWorkload::new,
                        SetWorkload::new,
                        AppendWorkload::new,
                        WatchWorkload::new,
                        LeaseWorkload::new,
                        CounterWorkload::new,
                        ReadsWorkload::new,
                        BankWorkload::new,
                        SqlAppendWorkload::serializable,
                        SqlAppendWorkload::repeatableRead,
                        SqlAppendWorkload::readCommitted,
                        SqlRulesWorkload::new,
                        SqlIndexWorkload::new,
                        SqlCounterWorkload::new,
                        SqlReadsWorkload::new,
                        SqlFreshWorkload::new,
                        SqlHotRowWorkload::new,
                        SqlHotRowWorkload::routed,
                        AdvisoryLockWorkload::new,
                        () -> ListRewriteWorkload.throughDriver(MainstayDriver::new),
                        () -> new DriverSessionWorkload(MainstayDriver::new),
                        ListRewriteWorkload::overGrpc,
                        () -> new ProgressWorkload(0),
                        LogicalWorkload::new,
                        ArchiveWorkload::new,
                        SqlSequenceWorkload::new,
                        SqlLocksWorkload::new,
                        () -> new ProgressWorkload(3),
                        () -> new SqlLargeWorkload(SqlLargeWorkload.Kind.LARGE),
                        () -> new SqlLargeWorkload(SqlLargeWorkload.Kind.LOAD))) {
            all.put(maker.get().name(), maker);
        }
        return all;
    }

    public static List<String> names() {
        return List.copyOf(ALL.keySet());
    }

    /// Returns the workloads of a run that names none.
    public static List<String> defaults() {
        return names().stream().filter(name -> named(name).runsByDefault()).toList();
    }

    /// Returns the workloads of a run on a user's own cluster that names none.
    public static List<String> harmlessDefaults() {
        return defaults().stream().filter(name -> !named(name).needsThrowAwayCluster()).toList();
    }

    /// Creates a workload for one run. Throws `IllegalArgumentException` for a name that is not in
    /// [#names].
    public static Workload named(String name) {
        var maker = ALL.get(name);
        if (maker == null) {
            throw new IllegalArgumentException(
                    "no workload %s; there are %s".formatted(name, names()));
        }
        return maker.get();
    }
}
