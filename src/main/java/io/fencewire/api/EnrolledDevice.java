package io.fencewire.api;

import io.fencewire.peer.MemberState;
import io.fencewire.peer.PeerId;

/**
 * A node to which an enroller has granted a name.
 *
 * @param serial counts that enroller's grants, from 1
 * @param generation counts the nodes that have had this name, from 1
 * @param state {@link MemberState#UNKNOWN} if a seal omits it
 */
public record EnrolledDevice(
    PeerId identity, String name, long serial, int generation, MemberState state) {}
