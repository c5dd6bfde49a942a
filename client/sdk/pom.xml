<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
    xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.silkkv</groupId>
    <artifactId>silkkv</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>silkkv-sdk</artifactId>
  <name>SilkKV SDK</name>
  <description>The Java client with its transport inside, relocated</description>

  <properties>
    <client.sources>${project.basedir}/../src/main/java</client.sources>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.silkkv</groupId>
      <artifactId>silkkv-client</artifactId>
    </dependency>
    <!-- Named here, so that the published pom overrides the parent's scope for it. -->
    <dependency>
      <groupId>com.google.errorprone</groupId>
      <artifactId>error_prone_annotations</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/license</directory>
        <targetPath>META-INF</targetPath>
      </resource>
      <resource>
        <directory>../..</directory>
        <includes>
          <include>LICENSE</include>
        </includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Else the next build would relocate the finished jar again. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <useModulePath>false</useModulePath>
          <systemPropertyVariables>
            <sdk.jar>${project.build.directory}/${project.build.finalName}.jar</sdk.jar>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <dependencyReducedPomLocation>${project.build.directory}/published-pom.xml</dependencyReducedPomLocation>
              <keepDependenciesWithProvidedScope>true</keepDependenciesWithProvidedScope>
              <promoteTransitiveDependencies>true</promoteTransitiveDependencies>
              <artifactSet>
                <!-- What the client shares with the application. -->
                <excludes>
                  <exclude>org.slf4j:*</exclude>
                  <exclude>org.jspecify:*</exclude>
                  <exclude>io.micrometer:*</exclude>
                  <exclude>org.hdrhistogram:*</exclude>
                  <exclude>org.latencyutils:*</exclude>
                </excludes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>**/module-info.class</exclude>
                    <exclude>**/*.proto</exclude>
                    <exclude>META-INF/**/MANIFEST.MF</exclude>
                    <!-- These name classes as they were before relocation. -->
                    <exclude>META-INF/*.versions.properties</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/services/reactor.blockhound.*</exclude>
                    <!-- Annotations that only the libraries' own builds read. -->
                    <exclude>android/**</exclude>
                    <exclude>javax/**</exclude>
                    <exclude>org/codehaus/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- The same text as ours. -->
                  <artifact>com.google.guava:*</artifact>
                  <excludes>
                    <exclude>META-INF/LICENSE</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- Of thousands of classes, errors need one message. -->
                  <artifact>com.google.api.grpc:proto-google-common-protos</artifact>
                  <includes>
                    <include>com/google/rpc/Status*</include>
                  </includes>
                </filter>
              </filters>
              <relocations>
                <relocation>
                  <pattern>io.grpc</pattern>
                  <shadedPattern>io.silkkv.shaded.io.grpc</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.perfmark</pattern>
                  <shadedPattern>io.silkkv.shaded.io.perfmark</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.google</pattern>
                  <shadedPattern>io.silkkv.shaded.com.google</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.silkkv.router</pattern>
                  <shadedPattern>io.silkkv.shaded.router</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.silkkv.v1</pattern>
                  <shadedPattern>io.silkkv.shaded.v1</shadedPattern>
                </relocation>
                <!-- Netty derives the names of its files from its own package. -->
                <relocation>
                  <pattern>META-INF/native/libio_grpc_</pattern>
                  <shadedPattern>META-INF/native/libio_silkkv_shaded_io_grpc_</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>META-INF/native/io_grpc_</pattern>
                  <shadedPattern>META-INF/native/io_silkkv_shaded_io_grpc_</shadedPattern>
                </relocation>
              </relocations>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <manifestEntries>
                    <Automatic-Module-Name>io.silkkv.client</Automatic-Module-Name>
                    <Implementation-Title>${project.name}</Implementation-Title>
                    <Implementation-Version>${project.version}</Implementation-Version>
                  </manifestEntries>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>release</id>
      <activation>
        <property>
          <name>!no-release</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <id>sources</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <classesDirectory>${client.sources}</classesDirectory>
                  <classifier>sources</classifier>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <sourcepath>${client.sources}</sourcepath>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>flatten-maven-plugin</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
