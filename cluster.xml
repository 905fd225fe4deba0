<?xml version="1.0" encoding="UTF-8"?>
<!--
  The Hazelcast cluster behind a clustered event bus (java -jar target/fencewire.jar -cluster ...).
  As it stands it is safe: the JVMs of one machine find each other over loopback, and nothing
  listens on any other interface, searches the network or reports to anyone.

  Another file:  java -Dvertx.hazelcast.config=/etc/fencewire/cluster.xml -jar fencewire.jar ...
  To span machines, change <interface> and <member-list>, and secure the event bus itself, which
  has a port of its own (-cluster-host): docs/how-to/cluster.md. Only <interface> may differ between JVMs.
  Hazelcast's own traffic, in its open source edition, is neither encrypted nor authenticated. Off
  loopback it belongs into a network that only the machines of the node can enter.
-->
<hazelcast xmlns="http://www.hazelcast.com/schema/config"
           xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
           xsi:schemaLocation="http://www.hazelcast.com/schema/config
           https://www.hazelcast.com/schema/config/hazelcast-config-5.7.xsd">

  <!-- Only members that give the same name are let in. -->
  <cluster-name>fencewire</cluster-name>

  <properties>
    <property name="hazelcast.phone.home.enabled">false</property>
    <property name="hazelcast.logging.type">slf4j</property>
    <!-- Listen on the interface named below, not on all of them. -->
    <property name="hazelcast.socket.bind.any">false</property>
    <!--
      A member that hangs is out after 5 s. One that dies closes its sockets, and is out at once.
      A JVM that hangs looks like one that is paused (a long garbage collection, a stopped process, a
      virtual machine that is moved). Within the 5 s, messages to it over the event bus are lost or
      late, and the sender gets a time-out. After 5 s, a member that was only paused comes back as the
      other half of a split, and is out of reach until the halves have merged, a few seconds more.
      Its peers stay connected all the time, and it refuses late commands as EXPIRED. Choose 10 if
      pauses of 5 to 10 s are usual, and no more: a JVM that really hangs is then out 5 s later. A
      server waits 5 s for a silent heartbeat or gossip instance, too.
    -->
    <property name="hazelcast.heartbeat.interval.seconds">1</property>
    <property name="hazelcast.max.no.heartbeat.seconds">5</property>
    <!--
      After a split the halves look for each other every 2 s; the default is 120 s. A JVM begins with
      that 5 s after its start; the default is 300 s. If it began at once, it could be moved to another
      half while it starts.
    -->
    <property name="hazelcast.merge.first.run.delay.seconds">5</property>
    <property name="hazelcast.merge.next.run.delay.seconds">2</property>
    <!--
      Hazelcast looks for members where the list below names them, so it must name all. By default it
      looks for a member that has left for 4 more hours, 5 s each time, and so finds others late.
    -->
    <property name="hazelcast.tcp.join.previously.joined.member.address.retention.seconds">0</property>
    <property name="hazelcast.wait.seconds.before.join">0</property>
    <!--
      If a member hangs or is cut off, Hazelcast waits for its answer: up to 120 s by default, and about
      20 s with both of these. Meanwhile Vert.x's threads wait too, and with them every sender to an
      address that is new to them. The second is for a partition on its way to another member. By
      default Hazelcast waits 300 s for that. Until then no other partition moves, and it repeats
      questions about the data of members that left. So the first alone is not enough.
    -->
    <property name="hazelcast.operation.call.timeout.millis">10000</property>
    <property name="hazelcast.partition.migration.timeout">10</property>
    <!-- The maps below are small: fewer partitions start and move faster. The same on every member. -->
    <property name="hazelcast.partition.count">71</property>
  </properties>

  <network>
    <!--
      Each JVM of this machine takes the next free port, and the member list must name them all. It may
      name more: the launcher has Hazelcast ask only ports at which a JVM listens. Without the launcher,
      name no more: each unused address delays the merge after a split.
    -->
    <port auto-increment="true" port-count="8">5701</port>
    <join>
      <auto-detection enabled="false"/>
      <multicast enabled="false"/>
      <tcp-ip enabled="true">
        <member-list>
          <member>127.0.0.1:5701</member>
          <member>127.0.0.1:5702</member>
          <member>127.0.0.1:5703</member>
          <member>127.0.0.1:5704</member>
          <member>127.0.0.1:5705</member>
          <member>127.0.0.1:5706</member>
          <member>127.0.0.1:5707</member>
          <member>127.0.0.1:5708</member>
        </member-list>
      </tcp-ip>
    </join>
    <interfaces enabled="true">
      <interface>127.0.0.1</interface>
    </interfaces>
  </network>

  <!-- What the Vert.x cluster manager keeps here, by these names: do not rename. -->
  <multimap name="__vertx.subs">
    <backup-count>1</backup-count>
    <value-collection-type>SET</value-collection-type>
  </multimap>
  <map name="__vertx.haInfo">
    <backup-count>1</backup-count>
  </map>
  <map name="__vertx.nodeInfo">
    <backup-count>1</backup-count>
  </map>
</hazelcast>
