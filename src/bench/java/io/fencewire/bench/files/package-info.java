/** The nodes of the benchmark of files. src/bench/files/run starts them, and has the rows. */
package io.fencewire.bench.files;
