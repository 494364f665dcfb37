/// What commands print.
///
/// - Results: [Terminal], [TextTable], [ProgressBar], [HelpCommand].
/// - Errors: [CommandFailure], [UsageErrors].
@NullMarked
package dev.mainstay.server.cli.terminal;

import org.jspecify.annotations.NullMarked;
