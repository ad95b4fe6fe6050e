//go:build packages

package sdk

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

var long = flag.Bool("long", false, "also run the test that fetches the compiler of Kotlin, and the whole tutorial of Java")

// TestJava runs on the default JVM, and on each other version from 25 on.
func TestJava(t *testing.T) {
	t.Parallel()
	env, options := sources(t), rig.Java(t, "java/test", rig.Maven(t, "java"))[1:]
	twenties, _ := filepath.Glob("/usr/lib/jvm/*-2[5-9]-*/bin/javac")
	later, _ := filepath.Glob("/usr/lib/jvm/*-[3-9][0-9]-*/bin/javac")
	javas := []string{"java"}
	for _, javac := range slices.Concat(twenties, later) {
		javas = append(javas, filepath.Join(filepath.Dir(javac), "java"))
	}
	eachVersion(t, javas, func(t *testing.T, java string) {
		jvm := append([]string{java}, options...)
		conform(t, "", env, append(jvm, "Suite")...)
		run(t, "", env, append(jvm, "org.junit.platform.console.ConsoleLauncher", "execute", "--scan-classpath", "--fail-if-no-tests", "--disable-ansi-colors")...)
	})
}

// TestJavaFixture runs plain JUnit with the fixture, in an environment that names other engines. TestToolchains has the fixture with Spring.
func TestJavaFixture(t *testing.T) {
	t.Parallel()
	rig.Java(t, "java/fixture/src", rig.Maven(t, "java/spring"))
	fixture := filepath.Join(rig.Root(t), "sdk", "java", "fixture")
	jvm := rig.Java(t, "java/fixture/test", rig.Maven(t, "java"), filepath.Join(fixture, "src", spawn.Classes), filepath.Join(fixture, "resources"))
	dir := t.TempDir()
	env := []string{"PAWL_BIN=" + rig.Pawl(t), "PAWL_ENGINE=production", "PAWL_OUTBOX=no database", "PAWL_WEBHOOK=no address"}
	junit := slices.Concat(jvm, []string{"org.junit.platform.console.ConsoleLauncher", "execute", "--fail-if-no-tests", "--disable-ansi-colors"})
	run(t, dir, env, append(slices.Clip(junit), "--select-class", "FixtureTest")...)
	run(t, dir, env, append(junit, "--select-package", "parallel",
		"--config", "junit.jupiter.execution.parallel.enabled=true", "--config", "junit.jupiter.execution.parallel.config.dynamic.factor=4")...)
	if left, err := os.ReadDir(dir); len(left) > 0 || err != nil {
		t.Errorf("the tests have left %v (%v)", left, err)
	}
}

func TestKotlin(t *testing.T) {
	if !*long {
		t.Skip("it runs with -long, in make test-all")
	}
	libraries, classes := rig.Maven(t, "java/kotlin"), t.TempDir()
	jvm := rig.Java(t, "testdata", libraries, classes)
	standard, _ := filepath.Glob(libraries + "kotlin-stdlib-*")
	path := strings.Join(append(standard, "java/src/"+spawn.Classes), ":")
	run(t, "", nil, append(jvm, "org.jetbrains.kotlin.cli.jvm.K2JVMCompiler", "-no-stdlib", "-cp", path, "-d", classes, "java/kotlin/cart.kt")...)
	got := run(t, t.TempDir(), sources(t), append(jvm, "CartKt")...)
	if got != "at most 9: [Wish(item=cup, count=1, notes=[gift]), Wish(item=pen, count=9, notes=[])]\nreminded of 2 wishes\n" {
		t.Errorf("the program prints %s", got)
	}
}

// quickJVMs is a variable of the environment for the JVMs that other programs start, such as that of javadoc.
var quickJVMs = "JAVA_TOOL_OPTIONS=" + strings.Join(spawn.QuickJVM, " ")

// newJavaProject returns a project with quick JVMs, which unpack the engine into its own directory.
func newJavaProject(t *testing.T) *project {
	p := newProject(t, "bin")
	p.env = append(p.env, "JDK_JAVA_OPTIONS="+strings.Join(spawn.QuickJVM, " "), "XDG_CACHE_HOME="+t.TempDir())
	return p
}

// mavenPackage builds an application with the packages of Pawl, and requires that this many tests pass.
func (p *project) mavenPackage(packages, version string, tests int) {
	defer p.sh("rm -rf ~/.m2/repository/io/github/pawl-go/*/" + version)
	out := p.sh("mvn -B -ntp package -Dpawl.sdk=" + version + " -Dpawl.repository=" + packages + "/maven")
	if !strings.Contains(out, fmt.Sprintf("Tests run: %d, Failures: 0", tests)) {
		p.Errorf("the tests of the application have not run:\n%s", out)
	}
}

func testJars(t *testing.T, packages string) {
	p := newJavaProject(t)
	p.sh("mkdir lib bin && cp " + packages + "/maven/io/github/pawl-go/*/*/*.jar lib && rm -f lib/*-sources.jar lib/*spring* lib/pawl-test*")
	p.env = append(p.env, "CLASSPATH=lib/*")
	p.follow("java")
	p.sh(`ln -s "$XDG_CACHE_HOME"/pawl/*/pawl bin`)
	p.survives("java", "Counter.java", "add, 1));", "add, 1)); await();")
	save := func(word string) {
		p.sh(`sed 's/println(/&"` + word + ` " + /' staying_Counter.java >new && mv new Counter.java`)
	}
	save("first")
	dev := p.start("env XDG_CACHE_HOME=/dev/null java pawl.Main dev --data dev --listen 127.0.0.1:0 -- java Counter.java") // without a cache
	dev.Line("first 1")
	save("second")
	dev.Line("second 2")
	dev.Apply(system.Terminate)
	dev.Wait()
}

func TestSpringBeansAreNoState(t *testing.T) {
	t.Parallel()
	libraries := rig.Maven(t, "java/spring")
	rig.Java(t, "java/spring/src", libraries)
	jvm := rig.Java(t, "java/spring/test", libraries, filepath.Join(rig.Root(t), "sdk/java/spring/src", spawn.Classes))
	got := run(t, "", []string{"PAWL_BIN=" + rig.Pawl(t), "PAWL_ENGINE=" + t.TempDir()}, append(jvm, "billing.Billing")...)
	if got != "bad_payload old old old old 9 []\nbad_payload new new new new 8 []\nold 5/10000 new\n" {
		t.Errorf("the program prints\n%s", got)
	}
}
