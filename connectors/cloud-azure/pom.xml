<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spillway</groupId>
    <artifactId>connectors</artifactId>
    <version>1.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>cloud-azure</artifactId>
  <name>Spillway: Azure target</name>
  <dependencies>
    <dependency><groupId>io.spillway</groupId><artifactId>line</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cloud-api</artifactId></dependency>
    <!-- The SDK's HTTP client needs Netty 4.1; queries and desktop token caches are not used. -->
    <dependency><groupId>com.azure</groupId><artifactId>azure-core</artifactId></dependency>
    <dependency><groupId>com.azure</groupId><artifactId>azure-xml</artifactId></dependency>
    <dependency><groupId>com.azure</groupId><artifactId>azure-storage-common</artifactId>
      <exclusions>
        <exclusion><groupId>com.azure</groupId><artifactId>azure-core-http-netty</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>com.azure</groupId><artifactId>azure-storage-blob</artifactId>
      <exclusions>
        <exclusion><groupId>com.azure</groupId><artifactId>azure-core-http-netty</artifactId></exclusion>
        <exclusion><groupId>com.azure</groupId><artifactId>azure-storage-internal-avro</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>com.azure</groupId><artifactId>azure-identity</artifactId>
      <exclusions>
        <exclusion><groupId>com.azure</groupId><artifactId>azure-core-http-netty</artifactId></exclusion>
        <exclusion><groupId>net.java.dev.jna</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.projectreactor</groupId><artifactId>reactor-core</artifactId></dependency>
    <dependency><groupId>org.apache.httpcomponents.client5</groupId><artifactId>httpclient5</artifactId></dependency>
    <dependency><groupId>org.apache.httpcomponents.core5</groupId><artifactId>httpcore5</artifactId></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cloud-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- The fake of the service, for the system tests. -->
          <execution><goals><goal>test-jar</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
