<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.0</version>
    <relativePath/>
  </parent>
  <groupId>com.example</groupId>
  <artifactId>orders</artifactId>
  <version>1</version>

  <properties>
    <java.version>25</java.version>
    <pawl.sdk>0.0.0</pawl.sdk>
    <pawl.repository>${project.basedir}/../../dist/packages/maven</pawl.repository>
  </properties>

  <repositories>
    <repository> <!-- from make packages, until Pawl is in a registry -->
      <id>pawl</id>
      <url>file:${pawl.repository}</url>
    </repository>
  </repositories>

  <dependencies>
    <dependency>
      <groupId>io.github.pawl-go</groupId>
      <artifactId>pawl-spring-boot-starter</artifactId>
      <version>${pawl.sdk}</version>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-webmvc</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-data-jpa</artifactId>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
