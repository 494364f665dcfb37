package dev.mainstay.sql.session.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The samples of load that this node has of all members. Thread-safe.
public final class LoadHistory {

    static final String AT = "at";

    /// The most samples in one message to another member, which asks again for the rest.
    private static final int TOLD_MAX = 1_000;

    /// A file's name: the member's name in hexadecimal digits, and the resolution.
    private static final Pattern FILE = Pattern.compile("((?:[0-9a-f]{2})+)\\.(seconds|minutes)");

    /// How often a sample is taken, and how many are kept.
    public enum Resolution {
        /// Two seconds, for ten minutes. A sample has the time at which its step ended.
        SECONDS(2, 300),
        /// A minute, for a week. A sample has the time at which its step began, and is replaced
        /// until the step ends.
        MINUTES(60, 7 * 24 * 60);

        public final long stepMicros;
        final int steps;

        Resolution(int seconds, int steps) {
            stepMicros = seconds * 1_000_000L;
            this.steps = steps;
        }

        long spanMicros() {
            return stepMicros * steps;
        }

        private long stepOf(long micros) {
            return micros - Math.floorMod(micros, stepMicros);
        }
    }

    private record Sample(String member, SampleRing ring, long at) {}

    private final LoadMeter meter;
    private final LongSupplier clock;
    private final Map<String, Map<Resolution, SampleRing>> members = new TreeMap<>();
    private String self = "";
    private @Nullable Path folder;

    /// The readings with which the current step and the current minute began.
    private LoadMeter.@Nullable Reading stepStart;

    private LoadMeter.@Nullable Reading minuteStart;
    private long lastStep;

    /// @param clock gives microseconds since 2000
    public LoadHistory(LoadMeter meter, LongSupplier clock) {
        this.meter = meter;
        this.clock = clock;
    }

    /// Reads the samples in a folder, and writes all later ones to it. Call it first.
    public synchronized void open(String member, Path directory) {
        self = member;
        folder = directory;
        try (var files = Files.list(Files.createDirectories(directory))) {
            files.map(file -> FILE.matcher(file.getFileName().toString()))
                    .filter(name -> name.matches())
                    .map(name -> new String(HexFormat.of().parseHex(name.group(1)), UTF_8))
                    .forEach(name -> ring(name, Resolution.MINUTES));
        } catch (IOException _) {
            // A node must start on a full disk. It then keeps the samples only in memory.
        }
    }

    private SampleRing ring(String member, Resolution resolution) {
        var rings = members.computeIfAbsent(member, _ -> new EnumMap<>(Resolution.class));
        return rings.computeIfAbsent(
                resolution,
                _ -> {
                    var name =
                            HexFormat.of().formatHex(member.getBytes(UTF_8))
                                    + "."
                                    + resolution.name().toLowerCase(Locale.ROOT);
                    return new SampleRing(resolution, folder == null ? null : folder.resolve(name));
                });
    }

    /// Adds a sample of this node if one is due. The times are multiples of the step, so that the
    /// samples of different members line up.
    public synchronized void sample(LoadMeter.Resources resources, LoadMeter.KeyValueTotals keys) {
        long step = Resolution.SECONDS.stepOf(clock.getAsLong());
        if (step == lastStep) {
            return;
        }
        var now = meter.read(resources, keys);
        long minute = Resolution.MINUTES.stepOf(lastStep);
        if (stepStart != null && minuteStart != null) {
            ring(self, Resolution.SECONDS).put(step, now.since(stepStart));
            ring(self, Resolution.MINUTES).put(minute, now.since(minuteStart));
        }
        if (minute != Resolution.MINUTES.stepOf(step)) {
            minuteStart = now;
            forgetFormerMembers(step);
        }
        stepStart = now;
        lastStep = step;
    }

    private void forgetFormerMembers(long now) {
        for (var member : List.copyOf(members.keySet())) {
            if (ring(member, Resolution.MINUTES).times(now).length == 0
                    && ring(member, Resolution.SECONDS).times(now).length == 0) {
                Arrays.stream(Resolution.values()).forEach(each -> ring(member, each).delete());
                members.remove(member);
            }
        }
    }

    /// Returns the time of a member's newest sample that does not lie ahead of this node's clock,
    /// or 0. That sample and all later ones are worth fetching.
    public synchronized long newest(String member, Resolution resolution) {
        long now = clock.getAsLong();
        return Arrays.stream(ring(member, resolution).times(now))
                .filter(at -> at <= now)
                .max()
                .orElse(0);
    }

    /// Returns the first of this node's own samples from a time on.
    public synchronized List<Map<String, @Nullable Object>> own(Resolution resolution, long from) {
        var ring = ring(self, resolution);
        return Arrays.stream(ring.times(clock.getAsLong()))
                .filter(at -> at >= from)
                .limit(TOLD_MAX)
                .mapToObj(ring::row)
                .toList();
    }

    /// Stores what [#own] has returned on another member.
    public synchronized void add(
            String member, Resolution resolution, List<Map<String, @Nullable Object>> samples) {
        for (var sample : samples) {
            if (sample.get(AT) instanceof Long at) {
                ring(member, resolution).put(at, sample);
            }
        }
    }

    /// Returns the samples of all members, with the column `member`. A week has many, so each is
    /// built when it is read.
    public synchronized List<Map<String, @Nullable Object>> rows(Resolution resolution) {
        long now = clock.getAsLong();
        var samples = new ArrayList<Sample>();
        for (var member : members.keySet()) {
            var ring = ring(member, resolution);
            Arrays.stream(ring.times(now)).forEach(at -> samples.add(new Sample(member, ring, at)));
        }
        return new AbstractList<>() {
            @Override
            public Map<String, @Nullable Object> get(int index) {
                return row(samples.get(index));
            }

            @Override
            public int size() {
                return samples.size();
            }
        };
    }

    private synchronized Map<String, @Nullable Object> row(Sample sample) {
        var row = sample.ring.row(sample.at);
        row.put("member", sample.member);
        return row;
    }
}
