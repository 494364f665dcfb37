package dev.mainstay.jepsen.cluster;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import java.util.zip.Deflater;

/// What a machine can do, and the one rule by which tests with real processes judge waits on it.
///
/// A test measures the capacity before it starts any node, with work in which the product has no
/// part. So neither a slower product nor a node that spins can lower the test's load or escape its
/// verdict, as both would if the test measured the cluster's throughput.
///
/// | capacity | load | limits on waits | limits that tell a hang |
/// |---|---|---|---|
/// | 100 % or more | full | judged | as written |
/// | 60 to 100 % | from a third to full | judged | as written |
/// | below 60 % | a third | not judged | longer, in proportion |
///
/// @param percent the speed of the processors or of the disk, whichever is lower; 100 is the
///   machine for which the tests' loads are written
public record Capacity(int percent) {

    /// For a test that does not calibrate: it has the full load, and judges its waits.
    public static final Capacity FULL = new Capacity(100);

    private static final int JUDGED_PERCENT_MIN = 60;

    /// What starts, elections and compilers take, however low the load is.
    private static final int FIXED_PERCENT = 40;

    /// Two idle AMD EPYC cores compress a tenth more, so that noise does not lower their load.
    private static final double FULL_BLOCKS_PER_SECOND = 620;

    private static final Duration FULL_SYNC = Duration.ofMillis(10);
    private static final int BLOCK_BYTES = 64 * 1024;
    private static final int SAMPLES = 7;
    private static final Duration SAMPLE = Duration.ofMillis(300);

    /// The result of a test that has both verdicts. `bin/test` knows the exit codes.
    public enum Verdict {
        PASS(0, "PASS"),
        FAIL(1, "FAIL"),
        NOT_JUDGED(3, "no wrong answer; waits not judged");

        private final int exitCode;
        private final String text;

        Verdict(int exitCode, String text) {
            this.exitCode = exitCode;
            this.text = text;
        }

        public int exitCode() {
            return exitCode;
        }

        /// Returns the words for the test's last line.
        public String text() {
            return text;
        }
    }

    public Capacity {
        if (percent < 1) {
            throw new IllegalArgumentException("a capacity of " + percent + " %");
        }
    }

    /// Measures this machine, beside whatever else runs on it. Takes two seconds, and must be
    /// called while the test has no node.
    public static Capacity measure() throws IOException, InterruptedException {
        var blocks = new double[SAMPLES];
        var syncs = new double[SAMPLES];
        var block = new byte[BLOCK_BYTES];
        var random = new Random(1);
        for (int i = 0; i < block.length; i++) {
            block[i] = (byte) ('a' + random.nextInt(16));
        }
        for (int i = 0; i < SAMPLES; i++) {
            blocks[i] = blocksPerSecond(block);
            syncs[i] = syncNanos(block);
        }
        double processors = median(blocks) / FULL_BLOCKS_PER_SECOND;
        double disk = FULL_SYNC.toNanos() / median(syncs);
        return new Capacity(Math.max(1, (int) (100 * Math.min(processors, disk))));
    }

    /// Compresses on all processors. zlib is native code, so the JVM's compilers do not matter.
    private static double blocksPerSecond(byte[] block) throws InterruptedException {
        var count = new LongAdder();
        long began = System.nanoTime();
        Runnable compress =
                () -> {
                    var out = new byte[2 * block.length];
                    try (var deflater = new Deflater()) {
                        while (System.nanoTime() - began < SAMPLE.toNanos()) {
                            deflater.reset();
                            deflater.setInput(block);
                            deflater.finish();
                            var _ = deflater.deflate(out);
                            count.increment();
                        }
                    }
                };
        var threads = new ArrayList<Thread>();
        for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
            threads.add(Thread.ofPlatform().name("capacity-" + i).start(compress));
        }
        for (var thread : threads) {
            thread.join();
        }
        return count.sum() * 1e9 / (System.nanoTime() - began);
    }

    private static double syncNanos(byte[] block) throws IOException {
        var file = Files.createTempFile("mainstay-capacity", "");
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            var _ = channel.write(ByteBuffer.wrap(block, 0, 4096));
            long began = System.nanoTime();
            channel.force(false);
            return Math.max(1, System.nanoTime() - began);
        } finally {
            Files.delete(file);
        }
    }

    private static double median(double[] samples) {
        Arrays.sort(samples);
        return samples[samples.length / 2];
    }

    public boolean judgesWaits() {
        return percent >= JUDGED_PERCENT_MIN;
    }

    /// Returns the share of its full load that a test puts on the cluster.
    public double load() {
        int counted = Math.clamp(percent, JUDGED_PERCENT_MIN, 100);
        return (counted - FIXED_PERCENT) / (100.0 - FIXED_PERCENT);
    }

    /// Returns how many of a test's clients make that load, if each calls as fast as it can.
    public int clients(int full) {
        return (int) Math.ceil(full * load());
    }

    /// Returns the time after which a cluster that has not done something counts as hung. A hang
    /// fails a test on every machine.
    public Duration patience(Duration written) {
        return judgesWaits() ? written : written.multipliedBy(100).dividedBy(percent);
    }

    /// @param isRight whether no answer was wrong, and nothing hung
    /// @param isInTime whether all waits kept their limits
    public Verdict verdict(boolean isRight, boolean isInTime) {
        if (isRight && !judgesWaits()) {
            return Verdict.NOT_JUDGED;
        }
        return isRight && isInTime ? Verdict.PASS : Verdict.FAIL;
    }

    /// Returns the line that a test prints before it starts its nodes.
    public String describe() {
        return "this machine has %d %% of the full capacity: the load is %.0f %%, and waits are %s"
                .formatted(percent, 100 * load(), judgesWaits() ? "judged" : "not judged");
    }

    /// Measures for a script: prints the percentage, and the description on standard error.
    public static void main(String[] arguments) throws IOException, InterruptedException {
        var capacity = measure();
        System.err.println(capacity.describe());
        System.out.println(capacity.percent());
    }
}
