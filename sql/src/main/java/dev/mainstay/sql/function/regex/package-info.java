/// PostgreSQL's regular expressions, and the functions over them.
///
/// A pattern is read to a tree ([RegexParser], [RegexNode]). Automata made from it ([NfaProgram],
/// [Automaton]) find where a match begins and ends, in time proportional to the text, whatever the
/// pattern. Only if someone asks for the parts in parentheses the match is taken apart
/// ([SubExpression]), by PostgreSQL's rules for longest and shortest parts. Back references are the
/// exception: they can take long, so their steps are counted.
@NullMarked
package dev.mainstay.sql.function.regex;

import org.jspecify.annotations.NullMarked;
