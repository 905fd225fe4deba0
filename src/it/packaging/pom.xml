<?xml version="1.0" encoding="UTF-8"?>
<!-- Builds all of them at once. Each is a project of its own, as an application's would be. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>example</groupId>
  <artifactId>all</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <modules>
    <module>shaded</module>
    <module>kotlin</module>
    <module>modules</module>
    <module>oldest-vertx</module>
    <module>spring-boot-3.5</module>
    <module>spring-boot-4</module>
  </modules>
</project>
