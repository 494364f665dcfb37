/// The console in the browser: its files, sign-on, and the SQL behind its pages. Start at
/// [Console].
@NullMarked
package dev.mainstay.server.console;

import org.jspecify.annotations.NullMarked;
