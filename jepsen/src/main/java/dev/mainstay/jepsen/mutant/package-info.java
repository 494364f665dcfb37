/// Mutants: small, deliberate bugs in the product's source, which prove that the checkers detect
/// what they should. Start at [Mutants].
///
/// The edits are text files in `jepsen/src/mutants`. They exist only in a checkout, and the product
/// has no hook for them. Mutated classes are compiled into their own directory, never into a jar,
/// and affect only nodes that have that directory first on their class path, or a copy of the JDBC
/// driver that is loaded from there.
@NullMarked
package dev.mainstay.jepsen.mutant;

import org.jspecify.annotations.NullMarked;
