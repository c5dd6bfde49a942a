<?xml version="1.0" encoding="UTF-8"?>
<!-- A protobuf that is older than the one that generated SilkKV's messages. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>com.example</groupId>
    <artifactId>applications</artifactId>
    <version>1</version>
  </parent>
  <artifactId>protobuf-4.33</artifactId>

  <dependencies>
    <dependency>
      <groupId>io.silkkv</groupId>
      <artifactId>${silkkv.artifact}</artifactId>
      <version>${silkkv.version}</version>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
      <version>4.33.6</version>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>${junit.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
