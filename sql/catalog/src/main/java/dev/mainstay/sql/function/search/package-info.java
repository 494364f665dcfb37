/// Text search, which [TextSearchFunctions] registers. [TextParser] splits a text into tokens, and
/// a [SearchConfiguration] passes each token to its dictionaries, which turn it into a lexeme.
///
/// - Parsing: [TextParser], with [AddressScanner], [MarkupScanner] and [WordCharacters].
/// - Dictionaries: [SearchDictionary], with [Stemmers], [StopWords], [Unaccent] and [OptionList].
/// - From text to values: [DocumentVector], [JsonDocuments], [TextQuery], [VectorUpdateTrigger].
/// - Values: [VectorFunctions], [QueryFunctions], [QueryRewrite], and [QueryMatcher] for `@@`.
/// - Results: [Ranking], and [Headline] with [HeadlineText] and [HeadlineOptions]. Both find covers
///   with [Occurrences].
/// - Debugging and statistics: [InspectionFunctions].
///
/// `DESIGN.md` in this folder has the invariants, and the reasons for them.
@NullMarked
package dev.mainstay.sql.function.search;

import org.jspecify.annotations.NullMarked;
