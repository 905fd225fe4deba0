package io.fencewire.app.cli;

import picocli.CommandLine.Command;

/** {@code fencewire flight}: saves and shows flight records. */
@Command(
    name = "flight",
    description =
        "Saves and shows a node's flight record, its history of recent connection events.",
    subcommands = {RecordCommand.class, ReplayCommand.class},
    mixinStandardHelpOptions = true)
public final class FlightCommand {}
