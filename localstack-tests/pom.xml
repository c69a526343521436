<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.spillway</groupId>
    <artifactId>spillway</artifactId>
    <version>1.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>localstack-tests</artifactId>
  <name>Spillway: system tests</name>
  <properties>
    <!-- path: tests only, so that there is no folder of main classes. -->
    <lint>all,-serial,-processing,-classfile,-path</lint>
    <!-- A folder for pictures of the pages; without it none are taken. -->
    <spillway.screenshots/>
    <!-- Four test classes run at once in one JVM, with their embedded nodes, and some hold large objects. -->
    <tests.heap>1500m</tests.heap>
  </properties>
  <dependencies>
    <dependency><groupId>io.spillway</groupId><artifactId>data-directory</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>link</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.icegreen</groupId><artifactId>greenmail</artifactId><scope>test</scope></dependency>
    <dependency><groupId>jakarta.mail</groupId><artifactId>jakarta.mail-api</artifactId><scope>test</scope></dependency>
    <!-- Not on the tests' own path for its classes: it must be packaged before, since they start it as a process. -->
    <dependency><groupId>io.spillway</groupId><artifactId>appliance</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>test</scope></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.httpcomponents.client5</groupId><artifactId>httpclient5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cloud-ec2</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>ec2</artifactId><scope>test</scope>
      <exclusions>
        <!-- As in the connector. -->
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3-transfer-manager</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk.crt</groupId><artifactId>aws-crt</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>auth</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>http-auth-aws</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>http-auth-spi</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>identity-spi</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>regions</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sdk-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>aws-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>http-client-spi</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>profiles</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>retries-spi</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>json-utils</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cluster</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>transfer</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>shares</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>tiering-service</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cloud-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cloud-api</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cloud-directory</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cloud-s3</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cloud-b2</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>cloud-azure</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>com.backblaze.b2</groupId><artifactId>b2-sdk-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.backblaze.b2</groupId><artifactId>b2-sdk-httpclient</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>tiering-engine</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>tiering-engine</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.microsoft.playwright</groupId><artifactId>playwright</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.deque.html.axe-core</groupId><artifactId>playwright</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.deque.html.axe-core</groupId><artifactId>dequeutilites</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>tiering-packs</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.spillway</groupId><artifactId>node</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- With it, each call of the AWS CLI would compile all of its modules again. -->
          <excludedEnvironmentVariables>PYTHONDONTWRITEBYTECODE</excludedEnvironmentVariables>
          <systemPropertyVariables>
            <spillway.lib>${maven.multiModuleProjectDirectory}/appliance/target/spillway/lib</spillway.lib>
            <spillway.faults>${faults}</spillway.faults>
            <spillway.screenshots>${spillway.screenshots}</spillway.screenshots>
          </systemPropertyVariables>
          <properties>
            <!-- Each test has an appliance, or a bucket, of its own, and much of it is waiting.
                 The longest classes have @Order(1), so that none of them runs alone at the end. -->
            <configurationParameters>
              junit.jupiter.execution.parallel.enabled = true
              junit.jupiter.execution.parallel.mode.default = same_thread
              junit.jupiter.execution.parallel.mode.classes.default = concurrent
              junit.jupiter.execution.parallel.config.strategy = fixed
              junit.jupiter.execution.parallel.config.fixed.parallelism = 4
              junit.jupiter.execution.parallel.config.fixed.max-pool-size = 4
              junit.jupiter.testclass.order.default = org.junit.jupiter.api.ClassOrderer$OrderAnnotation
            </configurationParameters>
          </properties>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
