package dev.mainstay.statemachine.mvcc;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The positions at which a restore, a recovery or an unplanned promotion has continued this state,
/// and may have dropped later commits.
///
/// Clients still hold the LSNs and revisions of those commits. So at each fork both numbers jump
/// ahead, and leave a [Gap]. A number within a gap is of a lost history, and is refused wherever a
/// client brings it back.
///
/// Releases up to 0.5 leave no gap. They note a fork only for slots, in a setting whose name ends
/// in the LSN and whose value is the revision.
public record Forks(List<Gap> gaps) {

    /// The replicated setting with the gaps, oldest first.
    public static final String SETTING = "forks";

    /// The key that the transaction at the end of a gap writes.
    public static final Key MARK = Key.copyOf(Keyspace.SYSTEM, (byte) 'f');

    private static final String GAPLESS_PREFIX = "fork.";

    /// The positions after `lsn` and `revision`, and before the two ends, which no commit of this
    /// history has.
    public record Gap(long lsn, long revision, long endLsn, long endRevision) {

        private static final long CLOCK_START_MILLIS = 1_767_225_600_000L;
        private static final long LSN_PER_MILLI = 1 << 14;
        private static final long LSNS_MIN = 1L << 44;
        private static final long REVISIONS_MIN = 1L << 32;

        /// Returns the gap after a position. Its ends grow with the time since 2026, faster than
        /// most clusters write. So the gap also covers the positions of another cluster that was
        /// restored from the same backup earlier.
        public static Gap after(long lsn, long revision, long micros) {
            long millis = Math.max(0, micros / 1_000 - CLOCK_START_MILLIS);
            return new Gap(
                    lsn,
                    revision,
                    end(lsn, LSNS_MIN, millis * LSN_PER_MILLI),
                    end(revision, REVISIONS_MIN, millis));
        }

        private static long end(long start, long least, long byClock) {
            return Math.max(byClock, start + least + byClock % least);
        }
    }

    public Forks {
        gaps = List.copyOf(gaps);
    }

    public static Forks of(ReadView view) {
        return decode(view.setting(SETTING));
    }

    public static Forks decode(byte @Nullable [] setting) {
        var gaps = new ArrayList<Gap>();
        var source = new ByteSource(setting == null ? new byte[0] : setting);
        while (source.remaining() > 0) {
            gaps.add(new Gap(source.int64(), source.int64(), source.int64(), source.int64()));
        }
        return new Forks(gaps);
    }

    /// Returns the value of [#SETTING] with one more gap.
    public byte[] encodeWith(Gap next) {
        var all = new ArrayList<>(gaps);
        all.add(next);
        var sink = new ByteSink(all.size() * 4 * Long.BYTES);
        for (var gap : all) {
            sink.int64(gap.lsn).int64(gap.revision).int64(gap.endLsn).int64(gap.endRevision);
        }
        return sink.toByteArray();
    }

    /// Returns the gap that holds an LSN, or null.
    public @Nullable Gap atLsn(long lsn) {
        for (var gap : gaps) {
            if (gap.lsn < lsn && lsn < gap.endLsn) {
                return gap;
            }
        }
        return null;
    }

    /// Returns the gap that holds a revision, or null.
    public @Nullable Gap atRevision(long revision) {
        for (var gap : gaps) {
            if (gap.revision < revision && revision < gap.endRevision) {
                return gap;
            }
        }
        return null;
    }

    /// Returns the last revision of this history that is not above `revision`.
    public long floor(long revision) {
        var gap = atRevision(revision);
        return gap == null ? revision : gap.revision;
    }

    /// Returns how many revisions of this history there are up to `revision`.
    public long count(long revision) {
        long count = revision;
        for (var gap : gaps) {
            count -= Math.max(0, Math.min(revision, gap.endRevision - 1) - gap.revision);
        }
        return count;
    }

    /// Returns the newest revision of this history, up to `last`, that has these lower 32 bits.
    public OptionalLong withLowerBits(int bits, long last) {
        long end = last;
        for (var gap : gaps.reversed()) {
            long revision = end - Integer.toUnsignedLong((int) end - bits);
            if (revision >= gap.endRevision) {
                return OptionalLong.of(revision);
            }
            end = gap.revision;
        }
        long revision = end - Integer.toUnsignedLong((int) end - bits);
        return revision > 0 ? OptionalLong.of(revision) : OptionalLong.empty();
    }

    /// Returns the revision that has a [#count].
    public long revisionAt(long count) {
        long revision = count;
        for (var gap : gaps) {
            revision += revision > gap.revision ? gap.endRevision - 1 - gap.revision : 0;
        }
        return revision;
    }

    /// Returns the bytes of commands between two LSNs of this history.
    public long bytesBetween(long from, long to) {
        long bytes = to - from;
        for (var gap : gaps) {
            bytes -= Math.max(0, Math.min(to, gap.endLsn) - Math.max(from, gap.lsn));
        }
        return bytes;
    }

    /// Returns the name of the setting that notes a fork without a gap.
    public static String gaplessSetting(Position fork) {
        return GAPLESS_PREFIX + fork.lsn();
    }

    public static byte[] gaplessValue(Position fork) {
        return Long.toString(fork.revision()).getBytes(StandardCharsets.UTF_8);
    }

    /// Returns the LSN from which this history has gone on after its last fork; 0 without a fork.
    public static long lastEnd(ReadView view) {
        return LongStream.concat(
                        of(view).gaps.stream().mapToLong(Gap::endLsn),
                        gaplessAfter(view, 0).map(lsn -> lsn + 1))
                .max()
                .orElse(0);
    }

    /// Returns the LSN of the first fork that came after the commit of `revision`.
    public static OptionalLong firstAfter(ReadView view, long revision) {
        var later = of(view).gaps.stream().filter(gap -> gap.revision >= revision);
        return LongStream.concat(later.mapToLong(Gap::lsn), gaplessAfter(view, revision)).min();
    }

    private static LongStream gaplessAfter(ReadView view, long revision) {
        return view.settings(GAPLESS_PREFIX).stream()
                .filter(fork ->
                        Long.parseLong(new String(fork.value(), StandardCharsets.UTF_8))
                                >= revision)
                .mapToLong(fork -> Long.parseLong(fork.name().substring(GAPLESS_PREFIX.length())));
    }
}
