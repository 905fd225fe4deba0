<?xml version="1.0" encoding="UTF-8"?>
<!-- Only to download the clients of NATS and PostgreSQL. The profiles "bench" and "postgres" compile against the same versions. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.fencewire</groupId>
  <artifactId>bench-failover</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>io.nats</groupId>
      <artifactId>jnats</artifactId>
      <version>2.27.0</version>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-pg-client</artifactId>
      <version>5.2.4</version>
    </dependency>
  </dependencies>
</project>
