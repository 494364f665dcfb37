/// JMH benchmarks of the code that runs for each row or statement. `bench/micro` compiles and runs
/// them.
package dev.mainstay.bench.micro;
