package dev.mainstay.sql.type;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.text.CaseMap;
import com.ibm.icu.text.Collator;
import com.ibm.icu.text.Normalizer2;
import com.ibm.icu.text.RawCollationKey;
import com.ibm.icu.util.ULocale;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.memory.NodeHeap;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Comparison, sort keys and case conversion for one locale. Thread-safe.
public final class IcuLocale {

    private static final Map<String, IcuLocale> OPEN = new ConcurrentHashMap<>();

    /// A frozen collator takes a lock for each call, so the threads spread over several.
    private static final int STRIPES = 16;

    /// ICU takes quadratic time for a run of combining marks, which matters beyond this length.
    private static final int MARKS_MAX = 1_000;

    private final ULocale locale;
    private final Collator[] collators = new Collator[STRIPES];
    private final String version;

    private IcuLocale(String name) {
        try {
            locale = new ULocale(name);
            var collator = Collator.getInstance(locale);
            Arrays.setAll(collators, _ -> collator.cloneAsThawed().freeze());
            version = collator.getVersion().toString().replaceFirst("(\\.0){1,2}$", "");
        } catch (IllegalArgumentException | UnsupportedOperationException e) {
            throw SqlErrors.invalidParameter(
                            "could not open collator for locale \"%s\": U_ILLEGAL_ARGUMENT_ERROR"
                                    .formatted(name))
                    .withDetail(String.valueOf(e.getMessage()));
        }
    }

    static IcuLocale of(String name) {
        var known = OPEN.get(name);
        return known != null ? known : OPEN.computeIfAbsent(name, IcuLocale::new);
    }

    String version() {
        return version;
    }

    private Collator collator() {
        return collators[(int) (Thread.currentThread().threadId() % STRIPES)];
    }

    int compare(String a, String b) {
        return collator().compare(CheckedChars.of(a), CheckedChars.of(b));
    }

    byte[] sortKey(String text) {
        reserve(text);
        if (hasLongRunOfMarks(text)) {
            rehearseSortKey(text);
        }
        var key = collator().getRawCollationKey(text, new RawCollationKey(2 * text.length() + 8));
        return Arrays.copyOf(key.bytes, key.size);
    }

    private static boolean hasLongRunOfMarks(String text) {
        int run = 0;
        for (int at = 0; text.length() > MARKS_MAX && at < text.length() && run <= MARKS_MAX; ) {
            int c = text.codePointAt(at);
            int type = Character.getType(c);
            run =
                    type == Character.NON_SPACING_MARK || type == Character.COMBINING_SPACING_MARK
                            ? run + 1
                            : 0;
            at += Character.charCount(c);
        }
        return run > MARKS_MAX;
    }

    /// Does the work of a sort key once in a way that can be interrupted. ICU makes a key only from
    /// a `String`, so a statement that gets past this method overruns its timeout by no more than
    /// the time that it has already taken.
    private void rehearseSortKey(String text) {
        // The ignorable character keeps ICU from skipping the texts as a common prefix.
        var _ = compare("\1" + text, text);
        if (collator().getStrength() == Collator.IDENTICAL) {
            var _ = Normalizer2.getNFDInstance().normalize(CheckedChars.of(text));
        }
    }

    public String upper(String text) {
        reserve(text);
        return UCharacter.toUpperCase(locale, text);
    }

    public String lower(String text) {
        reserve(text);
        return UCharacter.toLowerCase(locale, text);
    }

    public String fold(String text) {
        reserve(text);
        boolean hasDotlessI =
                locale.getLanguage().equals("tr") || locale.getLanguage().equals("az");
        return UCharacter.foldCase(text, !hasDotlessI);
    }

    /// Folds each character into one character.
    public static String foldSimply(String text) {
        return Texts.mapped(text, c -> UCharacter.foldCase(c, true));
    }

    public String capitalize(String text) {
        reserve(text);
        return UCharacter.toTitleCase(locale, text, null);
    }

    /// Gives the first character of a word its title case, and the others their lower case.
    public String capitalizeWord(String word) {
        reserve(word);
        return CaseMap.toTitle()
                .wholeString()
                .noBreakAdjustment()
                .apply(locale.toLocale(), null, word);
    }

    /// Checks that the heap has room for ICU's buffers, which pass no check while they grow.
    private static void reserve(String text) {
        if (text.length() >= NodeHeap.LARGE) {
            NodeHeap.OF_PROCESS.need(8L * text.length());
        }
    }
}
