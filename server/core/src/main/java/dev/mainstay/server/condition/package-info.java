/// Measures the condition of each member, and moves the leadership away from a bad one. Health,
/// probes, metrics and locks all use this one measure.
@NullMarked
package dev.mainstay.server.condition;

import org.jspecify.annotations.NullMarked;
