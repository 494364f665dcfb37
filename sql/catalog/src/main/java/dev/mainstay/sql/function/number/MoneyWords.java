package dev.mainstay.sql.function.number;

import java.util.List;

/// `cash_words`: an amount of money in English words, with PostgreSQL's spacing.
final class MoneyWords {

    private static final List<String> SMALL =
            List.of(
                    "zero",
                    "one",
                    "two",
                    "three",
                    "four",
                    "five",
                    "six",
                    "seven",
                    "eight",
                    "nine",
                    "ten",
                    "eleven",
                    "twelve",
                    "thirteen",
                    "fourteen",
                    "fifteen",
                    "sixteen",
                    "seventeen",
                    "eighteen",
                    "nineteen");
    private static final List<String> TENS =
            List.of("twenty", "thirty", "forty", "fifty", "sixty", "seventy", "eighty", "ninety");
    private static final List<String> SCALES =
            List.of("", " thousand ", " million ", " billion ", " trillion ", " quadrillion ");

    private MoneyWords() {}

    static String of(long cents) {
        long dollars = Math.abs(cents / 100);
        int rest = (int) Math.abs(cents % 100);
        var words = new StringBuilder();
        long left = dollars;
        for (int scale = 0; left > 0; scale++, left /= 1000) {
            if (left % 1000 != 0) {
                words.insert(0, group((int) (left % 1000)) + SCALES.get(scale));
            }
        }
        var text =
                (cents < 0 ? "minus " : "")
                        + (dollars == 0 ? "zero" : words.toString())
                        + (dollars == 1 ? " dollar and " : " dollars and ")
                        + group(rest)
                        + (rest == 1 ? " cent" : " cents");
        return Character.toUpperCase(text.charAt(0)) + text.substring(1);
    }

    /// Spells a number below 1,000.
    private static String group(int number) {
        int low = number % 100;
        if (number >= 100) {
            var hundreds = SMALL.get(number / 100) + " hundred";
            return low == 0 ? hundreds : hundreds + (low < 20 ? " and " : " ") + group(low);
        }
        if (low < 20) {
            return SMALL.get(low);
        }
        return TENS.get(low / 10 - 2) + (low % 10 == 0 ? "" : " " + SMALL.get(low % 10));
    }
}
