/// Renders a finished run as one HTML page with charts. Start at [Report].
///
/// The report is built from the run's files on the caller's thread. It checks nothing, and only
/// shows the checkers' verdicts.
@NullMarked
package dev.mainstay.jepsen.report;

import org.jspecify.annotations.NullMarked;
