package io.fencewire;

/**
 * What a node is. A preset is a table of defaults that suit production. Each key that you set yourself wins over it.
 *
 * <pre>{@code
 * FencewireOptions options = new FencewireOptions()
 *     .setPreset(Preset.DEVICE)
 *     .setDataDirectory(directory)
 *     .setInvitation(invitation);
 * }</pre>
 */
public enum Preset {
  /** A server that all nodes can dial. It stores and acknowledges every topic, and runs the consumer groups. */
  HUB,
  /** The node that has a site's uplink. It fetches each message once for all devices of its site. */
  GATEWAY,
  /** A node that depends on hubs. It receives only its own topics, and keeps what it publishes until a hub has it. */
  DEVICE,
  /** One of several equal nodes on a LAN without a hub. It finds the others by itself, and stores every topic. */
  PEER
}
