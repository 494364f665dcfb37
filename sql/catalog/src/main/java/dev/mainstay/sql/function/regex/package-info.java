/// PostgreSQL's regular expressions and their SQL functions. Start at [Regex].
///
/// [RegexParser] parses a pattern into a tree of [RegexNode]s. Automata built from the tree
/// ([NfaProgram], [Automaton]) find where a match begins and ends, in time linear in the text for
/// any pattern. Only if the caller needs the groups does [SubExpression] dissect the match, by
/// PostgreSQL's rules for longest and shortest parts. Back references are the exception: they can
/// take long, so their steps are limited. [RequiredTexts] reads the tree for trigram indexes.
@NullMarked
package dev.mainstay.sql.function.regex;

import org.jspecify.annotations.NullMarked;
