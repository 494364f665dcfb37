/// The build's training run for the class cache: [WarmupCommand], [WarmupLoad], [WarmupSql]. Before
/// the run, [UnsignJars] makes all libraries fit for the cache.
@NullMarked
package dev.mainstay.server.cli.warmup;

import org.jspecify.annotations.NullMarked;
