//go:build packages

package sdk

import (
	"path/filepath"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// testSpringData runs the starter's tests of transactions inside examples/spring-data, and then kills that application.
func testSpringData(t *testing.T, packages, version string) {
	s := newShop(newJavaProject(t))
	run(t, "", nil, rig.Pawl(t), "database", "create", s.server.URL())
	s.env = append(s.env, "SPRING_DATASOURCE_URL=jdbc:postgresql://"+s.server.Addr()+"/postgres?user=postgres")
	s.copyExample("spring-data")
	s.sh("mkdir -p src/test && cp -R " + filepath.Join(rig.Root(t), "sdk/java/spring/jpa") + " src/test/java")
	const validation = "<dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-validation</artifactId><scope>test</scope></dependency>"
	s.sh("sed 's|<dependencies>|&" + validation + "|' pom.xml >new && mv new pom.xml")
	s.mavenPackage(packages, version, 12)

	s.env = append(s.env, "PAWL_OUTBOX="+s.server.URL())
	s.keepsBooks("java -jar target/orders-1.jar --spring.datasource.hikari.maximum-pool-size=40 --server.port=$PORT")
}
