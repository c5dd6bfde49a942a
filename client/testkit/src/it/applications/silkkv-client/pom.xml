<?xml version="1.0" encoding="UTF-8"?>
<!-- The client whose transport is ordinary dependencies, which a program may use too. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>com.example</groupId>
    <artifactId>applications</artifactId>
    <version>1</version>
  </parent>
  <artifactId>silkkv-client</artifactId>

  <dependencies>
    <dependency>
      <groupId>io.silkkv</groupId>
      <artifactId>silkkv-client</artifactId>
      <version>${silkkv.version}</version>
    </dependency>
    <dependency>
      <groupId>io.silkkv</groupId>
      <artifactId>silkkv-testkit</artifactId>
      <version>${silkkv.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>io.silkkv</groupId>
          <artifactId>silkkv-sdk</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>${junit.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
