package dev.mainstay.sql.library;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.aggregate.AggregateFunctions;
import dev.mainstay.sql.function.array.ArrayConcatenation;
import dev.mainstay.sql.function.array.ArrayFunctions;
import dev.mainstay.sql.function.array.ArrayOrderFunctions;
import dev.mainstay.sql.function.array.ElementFunctions;
import dev.mainstay.sql.function.array.EnumFunctions;
import dev.mainstay.sql.function.array.SeriesFunctions;
import dev.mainstay.sql.function.network.NetworkFunctions;
import dev.mainstay.sql.function.number.ByteSizeFunctions;
import dev.mainstay.sql.function.number.FloatFunctions;
import dev.mainstay.sql.function.number.IntegerFunctions;
import dev.mainstay.sql.function.number.LsnFunctions;
import dev.mainstay.sql.function.number.MoneyFunctions;
import dev.mainstay.sql.function.number.NumberCasts;
import dev.mainstay.sql.function.number.NumericFunctions;
import dev.mainstay.sql.function.number.RandomFunctions;
import dev.mainstay.sql.function.number.SnapshotFunctions;
import dev.mainstay.sql.function.number.SpecialFunctions;
import dev.mainstay.sql.function.number.Trigonometry;
import dev.mainstay.sql.function.number.WidthBucket;
import dev.mainstay.sql.function.range.RangeFunctions;
import dev.mainstay.sql.function.regex.RegexFunctions;
import dev.mainstay.sql.function.text.BitFunctions;
import dev.mainstay.sql.function.text.ByteFunctions;
import dev.mainstay.sql.function.text.CaseFunctions;
import dev.mainstay.sql.function.text.Charsets;
import dev.mainstay.sql.function.text.ConcatFunctions;
import dev.mainstay.sql.function.text.EncodeFunctions;
import dev.mainstay.sql.function.text.FormatFunction;
import dev.mainstay.sql.function.text.LikeFunctions;
import dev.mainstay.sql.function.text.PaddingFunctions;
import dev.mainstay.sql.function.text.QuoteFunctions;
import dev.mainstay.sql.function.text.TextCasts;
import dev.mainstay.sql.function.text.TextFunctions;
import dev.mainstay.sql.function.text.UnicodeFunctions;

/// Registers the functions for numbers, text, bytes, networks, ranges, regular expressions and
/// arrays, and the aggregates.
final class ScalarFunctions {

    private ScalarFunctions() {}

    static void register(Builtins builtins) {
        registerNumbers(builtins);
        registerTexts(builtins);
        NetworkFunctions.register(builtins);
        RangeFunctions.register(builtins);
        RegexFunctions.register(builtins);
        registerArrays(builtins);
        AggregateFunctions.register(builtins);
    }

    private static void registerNumbers(Builtins builtins) {
        WidthBucket.register(builtins);
        FloatFunctions.register(builtins);
        IntegerFunctions.register(builtins);
        LsnFunctions.register(builtins);
        MoneyFunctions.register(builtins);
        NumberCasts.register(builtins);
        NumericFunctions.register(builtins);
        RandomFunctions.register(builtins);
        ByteSizeFunctions.register(builtins);
        SnapshotFunctions.register(builtins);
        SpecialFunctions.register(builtins);
        Trigonometry.register(builtins);
    }

    private static void registerArrays(Builtins builtins) {
        ArrayFunctions.register(builtins);
        ArrayConcatenation.register(builtins);
        ArrayOrderFunctions.register(builtins);
        ElementFunctions.register(builtins);
        EnumFunctions.register(builtins);
        SeriesFunctions.register(builtins);
    }

    private static void registerTexts(Builtins builtins) {
        BitFunctions.register(builtins);
        ByteFunctions.register(builtins);
        CaseFunctions.register(builtins);
        Charsets.register(builtins);
        EncodeFunctions.register(builtins);
        FormatFunction.register(builtins);
        ConcatFunctions.register(builtins);
        LikeFunctions.register(builtins);
        PaddingFunctions.register(builtins);
        QuoteFunctions.register(builtins);
        TextCasts.register(builtins);
        TextFunctions.register(builtins);
        UnicodeFunctions.register(builtins);
    }
}
