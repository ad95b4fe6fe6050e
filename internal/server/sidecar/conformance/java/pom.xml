<!-- KAR's published client for Java, the server that it runs on, and the interfaces to compile against. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>pawl</groupId>
  <artifactId>conformance</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>com.ibm.research.kar</groupId>
      <artifactId>kar-runtime-liberty</artifactId>
      <version>1.3.10</version>
    </dependency>
    <dependency>
      <groupId>jakarta.json</groupId>
      <artifactId>jakarta.json-api</artifactId>
      <version>1.1.6</version>
    </dependency>
    <dependency>
      <groupId>io.openliberty</groupId>
      <artifactId>openliberty-runtime</artifactId>
      <version>26.0.0.3</version>
      <type>zip</type>
    </dependency>
  </dependencies>
</project>
