<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.mainstay</groupId><artifactId>parent</artifactId><version>0.1.0-SNAPSHOT</version></parent>
  <artifactId>jepsen</artifactId>
  <properties>
    <!-- Tests with this tag start real nodes; they run with -Dblackbox -->
    <blackbox.tests>blackbox</blackbox.tests>
    <debezium.version>3.7.1.Final</debezium.version>
  </properties>
  <dependencies>
    <dependency><groupId>dev.mainstay</groupId><artifactId>support</artifactId></dependency>
    <dependency><groupId>dev.mainstay</groupId><artifactId>support</artifactId><type>test-jar</type></dependency>
    <dependency><groupId>dev.mainstay</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-api</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId></dependency>
    <!-- The compiler reads the annotations in the driver's classes. -->
    <dependency><groupId>org.checkerframework</groupId><artifactId>checker-qual</artifactId></dependency>
    <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.debezium</groupId><artifactId>debezium-api</artifactId><version>${debezium.version}</version><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>arrows</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <excludes><exclude>dev.mainstay:server</exclude></excludes>
                  <message>Black box: a test that sees the server's classes would test them, not what runs.</message>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <!-- Planted bugs belong to a checkout; no jar can plant one. -->
        <configuration><excludes><exclude>dev/mainstay/jepsen/mutant/Mutant?*</exclude></excludes></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <excludedGroups>${blackbox.tests},${long.tests}</excludedGroups>
          <systemPropertyVariables>
            <mainstay.home>${maven.multiModuleProjectDirectory}</mainstay.home>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- For bin/mainstay torture. -->
            <id>lib</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <id>blackbox</id>
      <activation><property><name>blackbox</name></property></activation>
      <!-- A tag that no test has: nothing is excluded but the long forms. -->
      <properties><blackbox.tests>none</blackbox.tests></properties>
    </profile>
    <profile>
      <!-- The 39 MB that Debezium needs to run, for LogicalConsumersTest. -->
      <id>debezium</id>
      <activation><property><name>debezium</name></property></activation>
      <dependencies>
        <dependency><groupId>io.debezium</groupId><artifactId>debezium-embedded</artifactId><version>${debezium.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.debezium</groupId><artifactId>debezium-connector-postgres</artifactId><version>${debezium.version}</version><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
