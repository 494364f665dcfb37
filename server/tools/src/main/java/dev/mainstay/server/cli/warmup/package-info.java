/// The build's training run for the class cache: [WarmupCommand], [WarmupLoad], [WarmupSql],
/// [WarmupApplication].
@NullMarked
package dev.mainstay.server.cli.warmup;

import org.jspecify.annotations.NullMarked;
