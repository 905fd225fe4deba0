/** The subcommands of the command line. */
@NullMarked
package io.fencewire.app.cli;

import org.jspecify.annotations.NullMarked;
