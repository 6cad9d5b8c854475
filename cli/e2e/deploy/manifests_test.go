//go:build linux

package deploy

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"
)

// object is a Kubernetes object, or a part of one.
type object map[string]any

// at returns the value at a path of keys and indexes such as "spec.ports.0.name", or nil.
func (o object) at(path string) (v any) {
	v = o
	for key := range strings.SplitSeq(path, ".") {
		parent := v
		v = nil
		switch p := parent.(type) {
		case object:
			v = p[key]
		case []any:
			if i, err := strconv.Atoi(key); err == nil && i < len(p) {
				v = p[i]
			}
		}
	}
	return v
}

func (o object) part(path string) object { v, _ := o.at(path).(object); return v }
func (o object) text(path string) string { v, _ := o.at(path).(string); return v }
func (o object) number(path string) int  { v, _ := o.at(path).(int); return v }

func list[T any](o object, path string) (items []T) {
	all, _ := o.at(path).([]any)
	for _, v := range all {
		items = append(items, v.(T))
	}
	return items
}

func decode(t *testing.T, text []byte) (objects []object) {
	t.Helper()
	for d := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var o object
		err := d.Decode(&o)
		if errors.Is(err, io.EOF) {
			return objects
		}
		check(t, err)
		objects = append(objects, o)
	}
}

// manifests is the output of kubectl kustomize for one setup.
type manifests struct {
	t        *testing.T
	yaml     []byte
	objects  []object
	workload object // the StatefulSet or Deployment
	pod, app object // the spec of its pods, and their container
}

func kustomize(t *testing.T, setup string) *manifests {
	t.Helper()
	return kustomizeIn(t, filepath.Join(files, "kubernetes"), setup)
}

func kustomizeIn(t *testing.T, dir, setup string) *manifests {
	t.Helper()
	m := &manifests{t: t, yaml: output(t, exec.Command(deployTool(t, "kubectl"), "kustomize", filepath.Join(dir, setup)))}
	m.objects = decode(t, m.yaml)
	return m.of(map[string]string{"gossip": "StatefulSet", "nats": "Deployment"}[setup], "klatch")
}

// of returns the same objects with another workload.
func (m manifests) of(kind, name string) *manifests {
	m.workload = m.find(kind, name)
	m.pod = m.workload.part("spec.template.spec")
	m.app = m.pod.part("containers.0")
	return &m
}

func (m *manifests) find(kind, name string) object {
	m.t.Helper()
	for _, o := range m.objects {
		if o.text("kind") == kind && o.text("metadata.name") == name {
			return o
		}
	}
	m.t.Fatalf("there is no %s %q", kind, name)
	return nil
}

// port returns the number of the container's port with a name.
func (m *manifests) port(name string) int {
	m.t.Helper()
	for _, p := range list[object](m.app, "ports") {
		if p.text("name") == name {
			return p.number("containerPort")
		}
	}
	m.t.Fatalf("the container has no port %q", name)
	return 0
}

// grace returns the time between SIGTERM and SIGKILL.
func (m *manifests) grace() time.Duration {
	return time.Duration(m.pod.number("terminationGracePeriodSeconds")-m.app.number("lifecycle.preStop.sleep.seconds")) * time.Second
}

// secret is the Secret klatch that docs/run/containers.md has the operator create.
var secret = map[string]string{"KLATCH_CLUSTER_KEY": clusterKey, "AWS_ACCESS_KEY_ID": "key", "AWS_SECRET_ACCESS_KEY": "secret"}

// spec resolves the container's arguments and environment, as the kubelet does.
func (m *manifests) spec(podName, podIP string) spec {
	s := image(m.t)
	for _, from := range list[object](m.app, "envFrom") {
		if from.text("secretRef.name") == "klatch" {
			maps.Copy(s.env, secret)
			continue
		}
		for name, value := range m.find("ConfigMap", from.text("configMapRef.name")).part("data") {
			s.env[name] = value.(string)
		}
	}
	for _, v := range list[object](m.app, "env") {
		value := v.text("value")
		if v.text("valueFrom.fieldRef.fieldPath") == "status.podIP" {
			value = podIP
		} else if v.text("valueFrom.fieldRef.fieldPath") == "metadata.name" {
			value = podName
		} else if v.text("valueFrom.secretKeyRef.name") == "klatch" {
			value = secret[v.text("valueFrom.secretKeyRef.key")]
		}
		if value == "" && v.at("valueFrom.secretKeyRef.optional") != true {
			m.t.Fatalf("cannot resolve %v", v)
		}
		s.env[v.text("name")] = value
	}
	s.args = list[string](m.app, "args")
	for i := range s.args {
		for name, value := range s.env {
			s.args[i] = strings.ReplaceAll(s.args[i], "$("+name+")", value)
		}
	}
	s.uid, s.gid = strconv.Itoa(m.pod.number("securityContext.runAsUser")), strconv.Itoa(m.pod.number("securityContext.fsGroup"))
	for _, v := range list[object](m.app, "volumeMounts") {
		if v["readOnly"] != true {
			s.volumes = append(s.volumes, v.text("mountPath"))
		}
	}
	return s
}

// mountConfigMaps writes the files of the container's ConfigMap volumes below its root.
func (m *manifests) mountConfigMaps(root string) {
	dirs := map[string]string{}
	for _, mount := range list[object](m.app, "volumeMounts") {
		dirs[mount.text("name")] = filepath.Join(root, mount.text("mountPath"))
	}
	for _, v := range list[object](m.pod, "volumes") {
		if dir, from := dirs[v.text("name")], v.text("configMap.name"); from != "" {
			check(m.t, os.MkdirAll(dir, 0o755))
			for name, content := range m.find("ConfigMap", from).part("data") {
				check(m.t, os.WriteFile(filepath.Join(dir, name), []byte(content.(string)), 0o644))
			}
		}
	}
}

// TestManifests checks what kustomize does not: the schema, and references between objects.
func TestManifests(t *testing.T) {
	t.Parallel()
	dependOnFiles(t)
	for _, setup := range []string{"gossip", "nats"} {
		t.Run(setup, func(t *testing.T) {
			m := kustomize(t, setup)
			for _, path := range unknownFields(t, m.yaml) {
				t.Errorf("Kubernetes does not know %s", path)
			}
			m.checkReferences()
			for path, want := range map[string]bool{
				"securityContext.runAsNonRoot":                          true,
				"containers.0.securityContext.readOnlyRootFilesystem":   true,
				"containers.0.securityContext.allowPrivilegeEscalation": false,
			} {
				if m.pod.at(path) != want {
					t.Errorf("%s is not %t", path, want)
				}
			}
			if m.app.number("lifecycle.preStop.sleep.seconds") == 0 || m.grace() <= drainTime {
				t.Errorf("a pod must first leave the Service, and then have time to drain; it has %s", m.grace())
			}
			for _, v := range list[object](m.app, "env") {
				if v["value"] != nil && secret[v.text("name")] != "" {
					t.Errorf("%s is in the manifest", v["name"])
				}
			}
			if setup == "nats" {
				target := m.find("HorizontalPodAutoscaler", "klatch").part("spec.scaleTargetRef")
				if w := m.find(target.text("kind"), target.text("name")); w.at("spec.replicas") != nil || m.app.at("resources.requests.cpu") == nil {
					t.Error("the autoscaler needs a CPU request, and a Deployment without replicas")
				}
			}
		})
	}
}

func (m *manifests) checkReferences() {
	t := m.t
	m.find("PodDisruptionBudget", "klatch")
	labels := m.workload.part("spec.template.metadata.labels")
	selectors := map[string]string{
		"Service": "spec.selector", "NetworkPolicy": "spec.podSelector.matchLabels",
		"PodDisruptionBudget": "spec.selector.matchLabels", m.workload.text("kind"): "spec.selector.matchLabels",
	}
	for _, o := range m.objects {
		if path, ok := selectors[o.text("kind")]; ok && !maps.Equal(o.part(path), labels) {
			t.Errorf("%s %s does not select the pods", o["kind"], o.text("metadata.name"))
		}
	}
	var admitted, volumes []string
	for _, rule := range list[object](m.find("NetworkPolicy", "klatch"), "spec.ingress") {
		for _, p := range list[object](rule, "ports") {
			admitted = append(admitted, fmt.Sprint(p["port"], p.text("protocol")))
		}
	}
	for _, p := range list[object](m.app, "ports") {
		if !slices.Contains(admitted, fmt.Sprint(p["containerPort"], p.text("protocol"))) {
			t.Errorf("the network policy blocks the port %s", p["name"])
		}
	}
	for _, v := range slices.Concat(list[object](m.pod, "volumes"), list[object](m.workload, "spec.volumeClaimTemplates")) {
		volumes = append(volumes, v.text("name")+v.text("metadata.name"))
	}
	for _, v := range list[object](m.app, "volumeMounts") {
		if !slices.Contains(volumes, v.text("name")) {
			t.Errorf("there is no volume %s", v["name"])
		}
	}
}

// unknownFields returns the fields that do not survive decoding into Kubernetes' own types.
func unknownFields(t *testing.T, text []byte) (paths []string) {
	t.Helper()
	cmd := exec.Command(deployTool(t, "kubectl-convert"), "--local", "--validate=false", "--output=json", "--filename=-")
	cmd.Stdin, cmd.Env = bytes.NewReader(text), []string{"KUBECONFIG=" + os.DevNull, "HOME=" + t.TempDir()}
	converted := decode(t, output(t, cmd))[0]
	var walk func(path string, v any)
	walk = func(path string, v any) {
		switch v := v.(type) {
		case object:
			for key, value := range v {
				if !strings.Contains(key, ".") { // labels
					walk(path+"."+key, value)
				}
			}
		case []any:
			for i, value := range v {
				walk(path+"."+strconv.Itoa(i), value)
			}
		default:
			if !reflect.DeepEqual(converted.at(path), v) {
				paths = append(paths, path)
			}
		}
	}
	for i, o := range decode(t, text) {
		walk("items."+strconv.Itoa(i), o)
	}
	return paths
}

func TestUnknownFields(t *testing.T) {
	t.Parallel()
	text := bytes.Replace(kustomize(t, "gossip").yaml, []byte("readinessProbe:"), []byte("readynessProbe:"), 1)
	if got := unknownFields(t, text); len(got) == 0 || !strings.Contains(got[0], "readynessProbe") {
		t.Errorf("a misspelled field is reported as %q", got)
	}
}
