//go:build packages

package sdk

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func newPythonProject(t *testing.T, packages string) *project {
	p := newProject(t, "venv/bin")
	p.installWheel(packages)
	p.env = append(p.env, rig.PIP(t, filepath.Join(rig.Root(t), "sdk", "python")), "HOME="+t.TempDir()) // gunicorn has a socket there
	return p
}

func testPythonToolchains(t *testing.T, packages string) {
	t.Run("gunicorn", func(t *testing.T) {
		p := newPythonProject(t, packages)
		p.copyBookings("python")
		const server = "python -m gunicorn app:app --worker-class asgi --bind 127.0.0.1:$PORT --workers 2 --preload --timeout 600"
		p.booksCorrectly(server, "python -m pytest --numprocesses 2")
	})
	t.Run("runners", func(t *testing.T) { testPythonRunners(t, packages) })
}

// testPythonRunners runs tests that see open transactions, under each runner, where the settings name an engine.
func testPythonRunners(t *testing.T, packages string) {
	p := newPythonProject(t, packages)
	if err := os.CopyFS(p.dir, os.DirFS("testdata/tools/runners")); err != nil {
		t.Fatal(err)
	}
	const django = ` test test_django --settings settings`
	p.sh("python -m pytest test_async.py test_sqlalchemy.py && python -m pytest test_django.py")
	p.sh("python -m django" + django + " && python -m django" + django + " --parallel 2")
	p.sh(`python -c 'import multiprocessing as m, django.core.management as d; m.set_start_method("spawn"); d.execute_from_command_line()'` + django + " --parallel 2")
	p.sh("test ! -e production && test ! -e data && mkdir tmp")

	// The project is in the temporary directory, whose engines are allowed.
	p.env = append(p.env, "TMPDIR="+filepath.Join(p.dir, "tmp"), "PAWL_TEST_REAL_ENGINE=")
	const refusal = ` 2>&1 | grep -q 'a test uses the engine .*/production, .*`
	p.sh("python -m pytest -o addopts= test_async.py -k 'real_time and 0'" + refusal + "-p pawl.pytest_plugin'")
	p.sh("python -m django" + django + " -k on_commit --testrunner django.test.runner.DiscoverRunner" + refusal + "pawl.django.testing.Runner'")
	p.sh("test ! -e production")
}
