/** The command line: argument parsing, the subcommands and the program's entry point. */
@NullMarked
package io.fencewire.app.cli;

import org.jspecify.annotations.NullMarked;
