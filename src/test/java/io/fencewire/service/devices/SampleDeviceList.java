package io.fencewire.service.devices;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.PeerId;
import io.fencewire.service.devices.DeviceObservation.Ending;
import io.fencewire.service.devices.DeviceObservation.Kind;
import io.fencewire.service.devices.DeviceObservation.Route;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Writes the device list of a hub of an open network that has stopped. */
public final class SampleDeviceList {
  private SampleDeviceList() {}

  /** Each device has a closed connection, a message and a report. That of the last one has this version. */
  public static void write(Path directory, int devices, String lastVersion) throws IOException {
    DeviceRegistry registry = DeviceRegistryTest.registry(1);
    for (int i = 1; i <= devices; i++) {
      PeerId device = DeviceRegistryTest.id(1_000 + i);
      registry.observe(
          device,
          Kind.CONNECTION,
          null,
          i,
          Route.open(null, false, false).ended(Ending.BY_HUB, CloseReason.SILENT));
      registry.observeMessage(device, null, i, "orders/station-" + i);
      registry.observe(
          device,
          Kind.REPORT,
          null,
          i,
          new DeviceReport(true, i == devices ? lastVersion : "0.6.0", i % 100, i, List.of(), ""));
    }
    try (StorageDirectory disk = StorageDirectory.folder(directory)) {
      new DeviceFile(disk, DirectoryGuard.withoutClocks(disk))
          .replace(
              registry.snapshot(), new DeviceFile.Reading(3_600_000, System.currentTimeMillis()));
    }
  }
}
