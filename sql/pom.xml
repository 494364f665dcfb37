<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.mainstay</groupId><artifactId>parent</artifactId><version>0.6.0</version></parent>
  <artifactId>sql</artifactId>
  <packaging>pom</packaging>
  <modules>
    <module>types</module>
    <module>parser</module>
    <module>transactions</module>
    <module>catalog</module>
    <module>planner</module>
    <module>executor</module>
    <module>engine</module>
  </modules>
  <dependencies>
    <dependency><groupId>dev.mainstay</groupId><artifactId>support</artifactId></dependency>
    <dependency><groupId>dev.mainstay</groupId><artifactId>support</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>dev.mainstay</groupId><artifactId>statemachine</artifactId></dependency>
    <dependency><groupId>io.soabase.record-builder</groupId><artifactId>record-builder-core</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- Generates the with-methods of @Copyable records, in checked and unchecked builds. -->
          <proc>full</proc>
          <annotationProcessorPaths combine.children="append">
            <path><groupId>io.soabase.record-builder</groupId><artifactId>record-builder-processor</artifactId><version>${record-builder.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>arrows</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <excludes><exclude>org.apache.ratis:*</exclude></excludes>
                  <message>SQL runs over any read view and knows no log: Ratis belongs to consensus alone.</message>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
