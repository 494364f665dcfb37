/// GIN, GiST, SP-GiST, hash and BRIN. All are stored alike: a row has a set of *tokens*, and the
/// index one entry for each token and row. Start at [TokenIndex]. The package `table` writes the
/// entries and fetches the rows.
///
/// - Tokens and queries: [TokenIndex], [TokenBytes], [TokenQuery], [TokenSearch].
/// - Operator classes: [OperatorClass], [Tokenizer], [ScalarTokenizer], [ArrayTokenizer],
///   [JsonbTokenizer], [RangeTokenizer], [InetTokenizer], [LexemeTokenizer], [TrigramTokenizer],
///   [HstoreTokenizer], [LtreeTokenizer], [CubeTokenizer].
/// - Nearest neighbours (`hnsw`, `ivfflat`): [VectorTokenizer], [VectorRotation], [VectorCodes],
///   [SparseCodes], [DistanceEstimator], [NearestCandidates].
/// - Their graphs: [VectorGraph], [VectorNode], [HnswLinker], [HnswWalk], [VectorSearch].
/// - Exclusion constraints: [ExclusionLocks].
///
/// `DESIGN.md` in this folder has the invariants, and the reasons for them.
@NullMarked
package dev.mainstay.sql.index;

import org.jspecify.annotations.NullMarked;
