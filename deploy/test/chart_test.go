//go:build packages

package test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	apps "k8s.io/api/apps/v1"
	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	networking "k8s.io/api/networking/v1"
	policy "k8s.io/api/policy/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
)

const chart = "../helm/pawl"

// helm returns a command of Helm on the chart, with the bank in a shape. If Helm is not
// installed, it comes from conda-forge.
func helm(t *testing.T, verb, shape string, flags ...string) *exec.Cmd {
	program, err := exec.LookPath("helm")
	if err != nil {
		cache, err := os.UserCacheDir()
		must(t, err)
		dir := filepath.Join(cache, "pawl", "helm")
		program = filepath.Join(dir, "bin", "helm")
		if _, err := os.Stat(program); err != nil {
			if _, err := exec.LookPath("micromamba"); err != nil {
				t.Skip("needs helm, or micromamba to install it")
			}
			output(t, exec.Command("micromamba", "create", "-y", "-p", dir, "-c", "conda-forge", "kubernetes-helm"))
		}
	}
	values := []string{chart, "--namespace=prod", "--kube-version=1.29.0", "-f", chart + "/examples/bank.yaml", "-f", chart + "/examples/" + shape + ".yaml"}
	return exec.Command(program, slices.Concat(strings.Fields(verb), values, flags)...)
}

// render decodes the manifests of a release strictly: unknown and repeated fields are errors.
func render(t *testing.T, name, shape string, flags ...string) (objects []runtime.Object) {
	scheme := runtime.NewScheme()
	groups := runtime.NewSchemeBuilder(apps.AddToScheme, batch.AddToScheme, core.AddToScheme, networking.AddToScheme, policy.AddToScheme)
	must(t, groups.AddToScheme(scheme))
	decoder := serializer.NewCodecFactory(scheme, serializer.EnableStrict).UniversalDeserializer()
	for _, manifest := range strings.Split(output(t, helm(t, "template "+name, shape, flags...)), "---\n")[1:] {
		object, _, err := decoder.Decode([]byte(manifest), nil, nil)
		if err != nil {
			t.Fatalf("%v\n%s", err, manifest)
		}
		objects = append(objects, object)
	}
	return objects
}

func all[T any](objects []runtime.Object) (found []T) {
	for _, o := range objects {
		if x, ok := o.(T); ok {
			found = append(found, x)
		}
	}
	return found
}

// workload is an object that has pods.
type workload struct {
	name     string
	replicas int32 // 0: a job
	service  string
	core.PodTemplateSpec
}

func workloads(objects []runtime.Object) (found []workload) {
	for _, o := range objects {
		switch o := o.(type) {
		case *apps.StatefulSet:
			found = append(found, workload{o.Name, *o.Spec.Replicas, o.Spec.ServiceName, o.Spec.Template})
		case *apps.Deployment:
			found = append(found, workload{o.Name, *o.Spec.Replicas, "", o.Spec.Template})
		case *batch.CronJob:
			found = append(found, workload{o.Name, 0, "", o.Spec.JobTemplate.Spec.Template})
		case *batch.Job:
			found = append(found, workload{o.Name, 0, "", o.Spec.Template})
		}
	}
	return found
}

func TestChart(t *testing.T) {
	for _, shape := range []string{"server", "hosts", "postgres", "kafka"} {
		t.Run(shape, func(t *testing.T) {
			output(t, helm(t, "lint --strict", shape))
			objects := render(t, "shop", shape)
			checkSelectors(t, objects)
			for _, w := range workloads(append(objects, render(t, "shop", shape, "--set=backup.restore=true")...)) {
				checkConfined(t, w)
			}
		})
	}
}

// checkSelectors requires that each object selects the pods for which it is meant, and no others.
func checkSelectors(t *testing.T, objects []runtime.Object) {
	pods := workloads(objects)
	selects := func(s *meta.LabelSelector, want ...string) {
		t.Helper()
		for _, w := range pods {
			if got := labels.SelectorFromSet(s.MatchLabels).Matches(labels.Set(w.Labels)); got != slices.Contains(want, w.name) {
				t.Errorf("%v selects %s: %v", s.MatchLabels, w.name, got)
			}
		}
	}
	budgets, fences := all[*policy.PodDisruptionBudget](objects), all[*networking.NetworkPolicy](objects)
	if len(pods) != 3 || len(budgets) != 2 || len(fences) != 1 {
		t.Fatalf("%d workloads, %d budgets, %d network policies", len(pods), len(budgets), len(fences))
	}
	for _, b := range budgets {
		selects(b.Spec.Selector, b.Name)
	}
	for _, s := range all[*core.Service](objects) {
		selects(&meta.LabelSelector{MatchLabels: s.Spec.Selector}, "shop-pawl")
	}
	gate := fences[0].Spec.Ingress[0]
	selects(&fences[0].Spec.PodSelector, "shop-pawl")
	selects(gate.From[0].PodSelector, "shop-pawl", "shop-bank", "shop-backup")
	for _, w := range pods {
		for _, spread := range w.Spec.TopologySpreadConstraints {
			selects(spread.LabelSelector, w.name)
		}
		same := func(a core.ContainerPort, b networking.NetworkPolicyPort) bool {
			return a.ContainerPort == b.Port.IntVal
		}
		if ports := w.Spec.Containers[0].Ports; w.name == "shop-pawl" && !slices.EqualFunc(ports, gate.Ports, same) {
			t.Errorf("the servers listen on %v, and the policy admits %v", ports, gate.Ports)
		}
	}
}

func checkConfined(t *testing.T, w workload) {
	for _, c := range slices.Concat(w.Spec.InitContainers, w.Spec.Containers) {
		s := c.SecurityContext
		if !*w.Spec.SecurityContext.RunAsNonRoot || *w.Spec.AutomountServiceAccountToken || *s.AllowPrivilegeEscalation || !*s.ReadOnlyRootFilesystem {
			t.Errorf("%s of %s is not confined", c.Name, w.name)
		}
	}
	for _, v := range w.Spec.Volumes {
		if s := v.Secret; s != nil && strings.HasPrefix(s.SecretName, "pawl-") && s.Items == nil && w.name != "shop-pawl" {
			t.Errorf("%s can read all of %s", w.name, s.SecretName)
		}
	}
}

func TestChartRejectsMistakes(t *testing.T) {
	for set, want := range map[string]string{
		"image=":       "set image",
		"replicas=2":   "3 or more",
		"shape=shared": "go together",
		"secrets.tsl=": "tsl",

		"shape=shared,engine=postgres://u:secret@db/d": "has a password",
		"backup.claim=,backup.restore=true":            "needs backup.claim",
	} {
		if out, err := helm(t, "template shop", "hosts", "--set", set).CombinedOutput(); err == nil || !strings.Contains(string(out), want) {
			t.Errorf("--set %s: want %q, got %v: %.300s", set, want, err, out)
		}
	}
}
