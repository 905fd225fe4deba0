package io.fencewire;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Every way to start the program wrongly that is known, and what it must say. */
public final class BadStarts {
  /** The property that names Hazelcast's file. */
  public static final String HAZELCAST = "vertx.hazelcast.config";

  private static final String OPTIONS = """
      -conf ! no.json ! there is no such file
      -conf ! . ! there is no such file
      -conf ! {'a' ! this is not valid JSON (line 1, column 5)
      -conf ! {\u201cpeers\u201d:{}} ! this is not valid JSON (line 1, column 2; it has U+201C (LEFT DOUBLE
      -conf ! {'peers':{'inbound':3,}} ! remove the comma after the last entry
      -conf ! {'groups':[{},/**/]} ! remove the comma after the last entry
      -conf ! {'peers':{'maxx':3}} ! peers.maxx = 3 is wrong: there is no such key; known are
      -conf ! {'peers':{'inbound':'x'}} ! peers.inbound = x is wrong: a whole number from 0 to 10000
      -conf ! {'server':{'loops':17}} ! server.loops = 17 is wrong: a whole number from 1 to 16
      -conf ! {'server':{'loops':4},'peers':{'inbound':3}} ! server.loops = 4 is wrong: each loop gets
      --conf ! {'peers':{'inbound':-1}} ! peers.inbound = -1 is wrong: a whole number from 0 to 10000
      -options ! no.json ! there is no such file
      -options ! {'eventLoopPoolSize':0} ! -options.eventLoopPoolSize = 0 is wrong
      -options ! {'eventLoopPoolSize':'2'} ! -options.eventLoopPoolSize = 2 is wrong: a whole
      -options ! {'loops':2} ! -options.loops = 2 is wrong: there is no such key; known are
      --vertx-options ! {'eventBusOptions':{'prt':2}} ! -options.eventBusOptions.prt = 2 is wrong
      -options ! {'eventBusOptions':{'port':-2}} ! -options.eventBusOptions = {"port":-2} is
      -options ! {'maxWorkerExecuteTimeUnit':'DAY'} ! one of [NANOSECONDS,
      -deployment-options ! {'instances' ! this is not valid JSON
      -deployment-options ! {'instances':2} ! -deployment-options.instances = 2 is wrong: it must be 1
      -deployment-options ! {'config':{}} ! -deployment-options.config = {} is wrong: it belongs
      -deployment-options ! {'threadingModel':'FAST'} ! one of [EVENT_LOOP,
      -instances ! 2 ! -instances = 2 is wrong: it must be 1
      -instances ! 0 ! -instances = 0 is wrong: it must be 1
      --instances ! two ! -instances = two is wrong: a whole number from 1 on
      -cluster-port ! 70000 ! -cluster-port = 70000 is wrong: a whole number from 0 to 65535
      -cluster-port ! x ! -cluster-port = x is wrong: a whole number from 0 to 65535
      -cluster-public-port ! 0 ! -cluster-public-port = 0 is wrong: a whole number from 1 to
      -nodes ! 3 ! Unknown option: '-nodes'
      """;

  private static final String PROPERTIES = """
      vertx.options.workerPoolSize ! x ! -Dvertx.options.workerPoolSize = x is wrong: a whole number
      vertx.options.loops ! 2 ! -Dvertx.options.loops = 2 is wrong: there is no such key
      vertx.options.preferNativeTransport ! yes ! NativeTransport = yes is wrong: true or false
      vertx.eventBus.options.port ! -7 ! -Dvertx.eventBus.options.port = -7 is wrong
      vertx.deployment.options.instances ! 2 ! options.instances = 2 is wrong: it must be 1
      fencewire.log.format ! JSON ! -Dfencewire.log.format = JSON is wrong: text or json
      """;

  private static final String BROKEN =
      "<hazelcast xmlns=\"http://www.hazelcast.com/schema/config\"><netwrk/></hazelcast>";

  private BadStarts() {}

  /**
   * One of them.
   *
   * @param message what the one line on standard error contains
   */
  public record Start(
      List<String> args,
      Map<String, String> properties,
      Map<String, String> environment,
      String message) {}

  /** Those with one option that has a wrong value. */
  public static Stream<Start> options() {
    return rows(OPTIONS)
        .map(row ->
            new Start(List.of(row[0], row[1].replace('\'', '"')), Map.of(), Map.of(), row[2]));
  }

  /** Those with one system property that the launcher would skip. */
  public static Stream<Start> properties() {
    return rows(PROPERTIES)
        .map(row -> new Start(List.of(), Map.of(row[0], row[1]), Map.of(), row[2]));
  }

  /**
   * Those that are refused after the first look at the options; what must be on disk is put there.
   */
  static Stream<Start> late(Path folder) throws IOException {
    String broken = Files.writeString(folder.resolve("broken.xml"), BROKEN).toString();
    return Stream.of(
        clustered(broken, broken + " is wrong: it is not a Hazelcast configuration"),
        clustered(
            "cluster.xml",
            "key = no.key is wrong: there is no such file, and a cluster does not generate one",
            "-cluster-host",
            "127.0.0.1",
            "-conf",
            "{\"key\":\"no.key\"}"),
        clustered(
            "cluster.xml",
            "host = 0.0.0.0 is wrong: off loopback its options need ssl = true,",
            "-cluster-host=0.0.0.0"),
        new Start(
            List.of("-conf", "{\"components\":[\"server\"]}"),
            Map.of(),
            Map.of(),
            "components = [server] is wrong: without -cluster no other JVM can run"));
  }

  private static Start clustered(String file, String message, String... args) {
    List<String> all = new ArrayList<>(List.of("-cluster"));
    all.addAll(List.of(args));
    return new Start(all, Map.of(HAZELCAST, file), Map.of(), message);
  }

  private static Stream<String[]> rows(String table) {
    return table.lines().map(line -> line.split(" ! ", 3));
  }
}
