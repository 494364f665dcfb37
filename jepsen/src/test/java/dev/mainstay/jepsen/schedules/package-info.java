/// Generated schedules of concurrent SQL sessions, run step by step beside PostgreSQL.
@NullMarked
package dev.mainstay.jepsen.schedules;

import org.jspecify.annotations.NullMarked;
