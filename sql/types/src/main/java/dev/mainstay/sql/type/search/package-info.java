/// The text and binary formats of tsvector ([TsVectorCodec]) and tsquery ([TsQueryCodec]).
/// [QueryParser] reads queries, also for `to_tsquery` and `websearch_to_tsquery`, and builds them
/// from [QueryPart]s. [LexemeScanner] reads the words of both types.
@NullMarked
package dev.mainstay.sql.type.search;

import org.jspecify.annotations.NullMarked;
