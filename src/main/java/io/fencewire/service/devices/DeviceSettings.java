package io.fencewire.service.devices;

import io.fencewire.peer.PeerId;
import io.fencewire.storage.journal.DiskJournal;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What a node has to do with devices.
 *
 * @param journal the store of a hub, in whose directory the list is; null if the node keeps none
 * @param isEdge whether it reports in every network, and not only in one that has hubs with a role
 * @param isLasting whether it has the same identity after a restart
 * @param silence after how long without a byte its servers close a connection
 */
public record DeviceSettings(
    String node,
    PeerId self,
    @Nullable DiskJournal journal,
    boolean isEdge,
    boolean isLasting,
    Duration silence) {}
