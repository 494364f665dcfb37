/// Functions that come with an extension. See [dev.mainstay.sql.function.Extensions].
///
/// - `hstore`: [HstoreFunctions], [HstoreRecords].
/// - `pgcrypto`: [DigestFunctions], and [PasswordFunctions] with [Bcrypt] and [Md5Crypt].
/// - The ciphers of `pgcrypto`: [CipherFunctions], [CipherErrors], [RawCipher], [PgpEncryption],
///   [PgpDecryption], [PgpKey], [PgpOptions], [PgpArmor], [PgpOperation].
/// - `cube`: [CubeFunctions].
/// - `fuzzystrmatch`: [FuzzyMatchFunctions], [Metaphone].
/// - `ltree`: [LtreeFunctions].
/// - `pg_trgm`: [TrigramFunctions], and [Trigrams], which indexes use too.
/// - `vector`: [FloatVectorFunctions], [SparseVectorFunctions], [VectorDistances], [VectorAverage].
@NullMarked
package dev.mainstay.sql.function.extension;

import org.jspecify.annotations.NullMarked;
