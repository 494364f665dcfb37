package dev.mainstay.sql.function.search;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.function.search.HeadlineText.Range;
import dev.mainstay.sql.kind.TokenType;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// `ts_headline`: chooses the excerpt or the fragments of a document that best show why it matches
/// a query, by the rules of PostgreSQL 15, and marks the matches.
final class Headline {

    /// A part of a cover that fits into a fragment.
    private record Piece(int first, int last, int words, int matches) {}

    private final HeadlineText text;
    private final HeadlineOptions options;
    private final BitSet shown = new BitSet();

    Headline(HeadlineText text, HeadlineOptions options) {
        this.text = text;
        this.options = options;
    }

    String write() {
        if (options.maxFragments() == 0 && options.highlightsAll()) {
            shown.set(0, text.size());
        } else {
            long coverMax =
                    Math.max(options.maxWords() * 10L, 100) * Math.max(options.maxFragments(), 1);
            var covers = text.covers(coverMax);
            if (covers.isEmpty()) {
                shown.set(0, reach(0, text.size() - 1, options.minWords()));
            } else if (options.maxFragments() == 0) {
                chooseExcerpt(covers);
            } else {
                chooseFragments(covers);
            }
        }
        var out = new StringBuilder();
        boolean isFirst = true;
        boolean isInFragment = false;
        for (int i = 0; i < text.size(); i++) {
            Interrupts.check();
            if (!text.isRepeated(i)) {
                if (shown.get(i)) {
                    append(
                            out.append(isFirst || isInFragment ? "" : options.fragmentDelimiter()),
                            i);
                    isFirst = false;
                }
                isInFragment = shown.get(i);
            }
        }
        return out.toString();
    }

    private void append(StringBuilder out, int entry) {
        if (text.type(entry) == TokenType.TAG && !options.highlightsAll()) {
            out.append(' ');
        } else if (!text.isCompound(entry)) {
            out.append(
                    text.isMatch(entry)
                            ? options.startSel() + text.text(entry) + options.stopSel()
                            : text.text(entry));
        }
    }

    /// Returns the entry after the given number of words from `first` on, or after `last`.
    private int reach(int first, int last, int words) {
        int entry = first;
        for (int count = 0; entry <= last && count < words; entry++) {
            count += text.words(entry);
        }
        return entry;
    }

    /// Prefers an excerpt with a whole cover, then one with more matches, then one with a good end.
    private void chooseExcerpt(List<Range> covers) {
        var best = covers.getFirst();
        long bestScore = -1;
        for (var cover : covers) {
            Interrupts.check();
            int end = reach(cover.first(), cover.last(), options.maxWords());
            int words = text.words(cover.first(), end - 1);
            var excerpt =
                    words < options.maxWords()
                            ? lengthen(cover, words)
                            : shorten(cover, end, words);
            long score =
                    (excerpt.last >= cover.last() ? 1L << 40 : 0)
                            + 2L * excerpt.matches
                            + (isGoodEnd(excerpt.last) ? 1 : 0);
            if (score > bestScore) {
                best = new Range(excerpt.first, excerpt.last);
                bestScore = score;
            }
        }
        shown.set(best.first(), best.last() + 1);
    }

    /// Adds words after a cover, and before it if the document ends too early.
    private Piece lengthen(Range cover, int coverWords) {
        int words = coverWords;
        int last = cover.last();
        while (!isEnough(last, words) && last + 1 < text.size()) {
            words += text.words(++last);
        }
        int first = cover.first();
        if (words < options.minWords()) {
            while (first > 0) {
                words += text.words(--first);
                if (isEnough(first, words)) {
                    break;
                }
            }
        }
        return new Piece(first, last, words, text.matches(first, last));
    }

    private boolean isEnough(int end, int words) {
        return words >= options.maxWords() || (words >= options.minWords() && isGoodEnd(end));
    }

    /// Cuts a long cover before `end`, and then back to a good end.
    private Piece shorten(Range cover, int end, int wordsBefore) {
        int words = wordsBefore;
        int last = end - 1;
        for (int i = Math.min(end, cover.last());
                words > options.minWords() && !isGoodEnd(i);
                i--) {
            words -= text.words(i);
            last = i - 1;
        }
        return new Piece(cover.first(), last, words, text.matches(cover.first(), end - 1));
    }

    /// Takes the pieces with the most matches and the fewest words first, unless they overlap.
    private void chooseFragments(List<Range> covers) {
        var pieces = new CheckedList<Piece>();
        for (var cover : covers) {
            for (int first = cover.first();
                    first <= cover.last();
                    first = pieces.getLast().last + 1) {
                pieces.add(piece(first, cover.last()));
            }
        }
        pieces.sort(
                Comparator.comparingInt(Piece::matches).reversed().thenComparingInt(Piece::words));
        var taken = new BitSet();
        int count = 0;
        for (var piece : pieces) {
            Interrupts.check();
            if (count < options.maxFragments()
                    && taken.get(piece.first, piece.last + 1).isEmpty()) {
                var fragment = widen(piece);
                taken.set(fragment.first(), fragment.last() + 1);
                IntStream.rangeClosed(fragment.first(), fragment.last())
                        .filter(i -> !text.isRepeated(i))
                        .forEach(shown::set);
                count++;
            }
        }
    }

    /// Returns the longest piece from a match to a match that has at most `MaxWords` words.
    private Piece piece(int from, int coverEnd) {
        int first = from;
        while (first < coverEnd && !text.isMatch(first)) {
            first++;
        }
        int end = reach(first, coverEnd, options.maxWords());
        int words = text.words(first, end - 1);
        int last = Math.min(end, coverEnd);
        for (; end < coverEnd && last > first && !text.isMatch(last); last--) {
            words -= text.words(last);
        }
        return new Piece(first, last, words, text.matches(first, end - 1));
    }

    /// Fills a piece up to `MaxWords`, with at most half of the new words before it.
    private Range widen(Piece piece) {
        int words = piece.words;
        int first = piece.first;
        int wordsBefore = words + (options.maxWords() - words) / 2;
        while (first > 0 && words < wordsBefore && !shown.get(first - 1)) {
            words += text.words(--first);
        }
        while (first < piece.first && !isGoodEnd(first)) {
            words -= text.words(first++);
        }
        int last = piece.last;
        while (last + 1 < text.size() && words < options.maxWords() && !shown.get(last + 1)) {
            words += text.words(++last);
        }
        while (last > piece.last && !isGoodEnd(last)) {
            last--;
        }
        return new Range(first, last);
    }

    private boolean isGoodEnd(int entry) {
        return text.isGoodEnd(entry, options.shortWord());
    }
}
