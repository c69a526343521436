<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spillway</groupId>
    <artifactId>spillway</artifactId>
    <version>1.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>bench</artifactId>
  <name>Spillway: load generator</name>
  <dependencies>
    <dependency><groupId>io.spillway</groupId><artifactId>chunks</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>directory</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cloud-api</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cloud-directory</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster-api</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>policies</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>tiering-engine</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <!-- For the plain uploads that moves are compared with. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>auth</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>aws-core</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>http-client-spi</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>regions</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sdk-core</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>erasure-codec</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- For the scripts of all modules. No module waits for this one, so it runs beside them. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>lint-scripts</id>
            <phase>verify</phase>
            <goals><goal>exec</goal></goals>
            <configuration><executable>${maven.multiModuleProjectDirectory}/.ci/lint</executable></configuration>
          </execution>
          <execution>
            <id>test-qualify</id>
            <phase>verify</phase>
            <goals><goal>exec</goal></goals>
            <configuration><executable>${maven.multiModuleProjectDirectory}/.ci/qualify_test.py</executable></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- bench/run.sh starts the generator from target/lib and the module's jar. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>lib</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
