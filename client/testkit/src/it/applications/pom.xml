<?xml version="1.0" encoding="UTF-8"?>
<!-- Applications as users have them. They know nothing of SilkKV's build but what it publishes. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>applications</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <modules>
    <module>grpc-1.60</module>
    <module>spring-boot</module>
    <module>spring-boot-locks</module>
    <module>module-path</module>
    <module>silkkv-client</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <maven.compiler.release>25</maven.compiler.release>
    <junit.version>5.10.2</junit.version>
    <own.tests>src/test/java</own.tests>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.silkkv</groupId>
      <artifactId>silkkv-testkit</artifactId>
      <version>${silkkv.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.5.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <compileSourceRoots>
                <root>${project.basedir}/../shared/all</root>
                <root>${project.basedir}/${own.tests}</root>
              </compileSourceRoots>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
        <configuration>
          <argLine>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m</argLine>
          <failIfNoTests>true</failIfNoTests>
          <forkedProcessTimeoutInSeconds>300</forkedProcessTimeoutInSeconds>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>all</id>
      <activation>
        <property>
          <name>outside</name>
          <value>!few</value>
        </property>
      </activation>
      <modules>
        <module>grpc-1.76</module>
        <module>grpc-first</module>
        <module>protobuf-4.33</module>
        <module>jetcd</module>
        <module>old-logging</module>
        <module>spring-boot-plain</module>
        <module>failover</module>
      </modules>
    </profile>
  </profiles>
</project>
