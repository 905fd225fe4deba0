package released;

import io.fencewire.NetworkOwner;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.DeviceQuery;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileReference;
import io.fencewire.api.FileStatus;
import io.fencewire.api.FileTopic;
import io.fencewire.api.GroupStatus;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.RoleOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** A {@link MemberNeighbour} with a preset, and with standby hubs, files and enrolment. */
public final class PresetNeighbour extends MemberNeighbour {
  /** More than two chunks. */
  private static final int FILE_BYTES = 300_000;

  private final FileTopic logs = network.files("logs");
  private final NavigableSet<Integer> booked = new ConcurrentSkipListSet<>();
  private final BlockingQueue<Integer> deliveries = new LinkedBlockingQueue<>();
  private PeerNetwork.@Nullable Subscription instance;

  private PresetNeighbour(Vertx vertx, PeerNetwork network) {
    super(vertx, network);
  }

  /** Takes the arguments of {@link Neighbour#main}. */
  public static void main(String[] args) throws Exception {
    run(args, PresetNeighbour::new);
  }

  /** The role of hubs may handle no request. */
  @Override
  void serve() {}

  @Override
  Object carryOut(String[] order) throws Exception {
    return switch (order[0]) {
      case "create" ->
        await(NetworkOwner.createWithHubRole(vertx, order[1], "shops", 2, "127.0.0.1:1"));
      case "invite" -> await(owner(order[1]).invite(order[2], order[3]));
      case "station" ->
        outcome(owner(order[1])
            .setRole(new RoleOptions("station").addPublish("orders").addRead("orders")));
      case "format" -> await(owner(order[1]).format());
      case "name" -> network.membership().status().name();
      case "version" ->
        await(network.devices(new DeviceQuery().setDevice(order[1]))).devices().stream()
            .flatMap(device -> device.version().stream())
            .toList();
      case "code" -> createCode(order[1]);
      case "join" -> join(Integer.parseInt(order[1]));
      case "booked" -> describeBookings();
      case "deliveries" -> takeDeliveries();
      case "leave" -> leave();
      case "replicating" -> isReplicating();
      case "copies" -> flush(Integer.parseInt(order[1]));
      case "put" -> put(Path.of(order[1]));
      case "get" -> get(Path.of(order[1]));
      case "files" ->
        await(logs.list()).stream()
            .filter(file -> file.state() == FileStatus.State.STORED)
            .count();
      default -> super.carryOut(order);
    };
  }

  private NetworkOwner owner(String folder) throws Exception {
    return await(NetworkOwner.open(vertx, folder));
  }

  /** Returns the code, or why there is none. */
  private String createCode(String name) throws Exception {
    JsonObject command = JsonObject.of("do", "createCodes", "names", JsonArray.of(name));
    JsonObject reply = (JsonObject)
        await(vertx.eventBus().request("fencewire." + NAME + ".json", command)).body();
    return reply.containsKey("codes") ? reply.getJsonArray("codes").getString(0) : reply.encode();
  }

  /** Joins the group. The order with this number always fails. */
  private String join(int failing) throws Exception {
    booked.clear();
    ConsumerOptions options = new ConsumerOptions().setHubRole("hub").setConcurrency(4);
    instance = await(orders.consume("billing", options, order -> {
      booked.add(number(order));
      deliveries.add(number(order));
      return number(order) == failing ? Future.failedFuture("no paper") : Future.succeededFuture();
    }));
    return "ok";
  }

  /** Delivery is at least once, so an order counts once however often it came. */
  private String describeBookings() {
    return booked.isEmpty()
        ? "none"
        : booked.size() + " from " + booked.first() + " to " + booked.last();
  }

  /** The orders that have come since the last call. */
  private List<Integer> takeDeliveries() {
    List<Integer> taken = new ArrayList<>();
    deliveries.drainTo(taken);
    return taken;
  }

  private String leave() throws Exception {
    return outcome(Objects.requireNonNull(instance).cancel());
  }

  private boolean isReplicating() throws Exception {
    List<GroupStatus.Hub> hubs = await(network.groups()).get(0).hubs();
    return hubs.size() == 2 && hubs.stream().allMatch(hub -> hub.isActive() || hub.isReplicating());
  }

  /** Waits until so many hubs have all messages and files. The preset names their role. */
  private String flush(int copies) throws Exception {
    return outcome(network.flush(
        new PublishOptions().setCopies(copies).setMinCopies(copies).setTimeout(PATIENCE)));
  }

  /** Writes a file at this path, and publishes it without waiting for a copy. */
  private String put(Path file) throws Exception {
    String name = file.getFileName().toString();
    Files.write(file, content(name));
    return outcome(logs.publish(file, new FilePublishOptions().setName(name)).future());
  }

  /** Fetches the file with the name of this path, and says whether it has the right content. */
  private boolean get(Path target) throws Exception {
    String name = target.getFileName().toString();
    Promise<FileReference> found = Promise.promise();
    var references = logs.references().replay().handler(message -> {
      if (message.body().name().equals(name)) {
        found.tryComplete(message.body());
      }
    });
    await(logs.fetch(await(found.future()), target).future());
    await(references.cancel());
    return Arrays.equals(Files.readAllBytes(target), content(name));
  }

  private static byte[] content(String name) {
    byte[] bytes = new byte[FILE_BYTES];
    new Random(name.hashCode()).nextBytes(bytes);
    return bytes;
  }
}
