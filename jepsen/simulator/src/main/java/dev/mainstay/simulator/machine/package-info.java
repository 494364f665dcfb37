/// Simulated hosts: their threads, clocks, random numbers, sockets and disks. Start at `Scheduler`.
///
/// This package becomes part of the module `java.base`, whose rewritten classes call it. So it uses
/// nothing outside that module. Only one thread runs at a time, so nothing here takes a lock.
@NullMarked
package dev.mainstay.simulator.machine;

import org.jspecify.annotations.NullMarked;
