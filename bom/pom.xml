<?xml version="1.0" encoding="UTF-8"?>
<!--
  For dependencyManagement, before every other import. It has no parent on purpose: all that a parent
  manages would reach those who import this.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.fencewire</groupId>
  <artifactId>fencewire-bom</artifactId>
  <version>0.7.0</version>
  <packaging>pom</packaging>
  <name>Fencewire BOM</name>
  <description>The versions of Fencewire's artifacts, and of the Netty that they need.</description>
  <url>https://fencewire.io</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The Fencewire maintainers</name>
      <url>https://fencewire.io</url>
    </developer>
  </developers>
  <scm>
    <connection>scm:git:https://github.com/fencewire/fencewire.git</connection>
    <url>https://github.com/fencewire/fencewire</url>
  </scm>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.fencewire</groupId>
        <artifactId>fencewire</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.fencewire</groupId>
        <artifactId>fencewire-junit5</artifactId>
        <version>${project.version}</version>
      </dependency>
      <!-- Vert.x 5 needs Netty 4.2, and Spring Boot 3.5 manages 4.1. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>4.2.22.Final</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
