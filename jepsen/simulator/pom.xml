<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.mainstay</groupId><artifactId>parent</artifactId><version>0.6.0</version><relativePath>../../pom.xml</relativePath></parent>
  <!-- Maven only checks these sources. jepsen/simulate builds what it runs. -->
  <artifactId>simulator</artifactId>
  <dependencies>
    <!-- First, because a jar of Ratis has a copy of these annotations. -->
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>dev.mainstay</groupId><artifactId>support</artifactId></dependency>
    <dependency><groupId>dev.mainstay</groupId><artifactId>consensus</artifactId></dependency>
    <dependency><groupId>dev.mainstay</groupId><artifactId>statemachine</artifactId></dependency>
    <dependency><groupId>dev.mainstay</groupId><artifactId>statemachine</artifactId><type>test-jar</type><scope>compile</scope></dependency>
    <dependency><groupId>dev.mainstay</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>dev.mainstay</groupId><artifactId>client-proto</artifactId></dependency>
    <dependency><groupId>dev.mainstay</groupId><artifactId>server</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>dev.mainstay</groupId><artifactId>jepsen</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-api</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-core</artifactId></dependency>
  </dependencies>
</project>
