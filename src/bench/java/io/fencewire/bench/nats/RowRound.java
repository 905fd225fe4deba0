package io.fencewire.bench.nats;

import java.io.IOException;
import java.util.List;

/** A row that is prepared for one contender. Each run gives the same lines. */
interface RowRound {
  List<RowFigure> run() throws IOException, InterruptedException;
}
