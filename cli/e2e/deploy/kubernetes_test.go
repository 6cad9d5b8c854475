//go:build linux

package deploy

import (
	"fmt"
	"testing"
)

// pod is a container of a workload.
type pod struct {
	*container
	m *manifests
}

// start runs a pod at a new address. host is its name in the namespace; empty: none.
func (m *manifests) start(box *sandbox, name, host string) pod {
	if host != "" {
		host += "." + searchDomain
	}
	c := box.create(name, host)
	m.mountConfigMaps(box.path(name))
	c.run(m.spec(name, c.addr.String()))
	return pod{c, m}
}

func (p pod) probe(name string) error {
	get := p.m.app.part(name + ".httpGet")
	return p.get(p.m.port(get.text("port")), get.text("path"))
}

func (p pod) awaitProbes(names ...string) {
	p.t.Helper()
	for _, name := range names {
		await(p.t, name+" of "+p.name, func() error { return p.probe(name) })
	}
}

func (p pod) awaitReady() {
	p.t.Helper()
	p.awaitProbes("startupProbe", "livenessProbe", "readinessProbe")
}

// endpoint returns the URL to which the Service klatch sends this pod's requests.
func (p pod) endpoint() string {
	return p.url(p.m.port(p.m.find("Service", "klatch").text("spec.ports.0.targetPort")))
}

func (p pod) terminate() {
	p.t.Helper()
	p.stop(p.m.grace())
}

// member starts the pod of the StatefulSet with an ordinal.
func (m *manifests) member(box *sandbox, ordinal int) pod {
	peers := m.find("Service", m.workload.text("spec.serviceName"))
	if peers.text("spec.clusterIP") != "None" || peers.at("spec.publishNotReadyAddresses") != true || m.workload.text("spec.podManagementPolicy") != "Parallel" {
		m.t.Fatal("pods must start and have their names before any of them is ready")
	}
	name := fmt.Sprintf("%s-%d", m.workload.text("metadata.name"), ordinal)
	return m.start(box, name, name+"."+peers.text("metadata.name"))
}

// startSet starts the missing pods of the StatefulSet, and waits for all.
func (m *manifests) startSet(box *sandbox, pods ...pod) []pod {
	for len(pods) < m.workload.number("spec.replicas") {
		pods = append(pods, m.member(box, len(pods)))
	}
	for _, p := range pods {
		p.awaitReady()
	}
	return pods
}

// TestStatefulSetRestarts follows a cluster through a slow first start, and through restarts
// after which every pod has another address.
func TestStatefulSetRestarts(t *testing.T) {
	deployTool(t, "kubectl")
	box := enterSandbox(t)
	if box == nil {
		return
	}
	m := kustomize(t, "gossip")
	first := m.member(box, 0)
	first.awaitProbes("startupProbe", "livenessProbe")
	await(t, "the first pod's search", func() error { return first.logged("no other member found") })
	if first.probe("readinessProbe") == nil {
		t.Fatal("an empty pod is ready without the others: it would start another installation")
	}
	pods := m.startSet(box, first)
	ada := firstUser(pods[0].container, pods[1].endpoint())
	ada.post(pods[2].endpoint(), "at first")

	pods[0].terminate()
	ada.post(pods[1].endpoint(), "during a restart")
	pods[1].awaitMembers(2, 1) // it still counts
	pods[0] = m.member(box, 0)
	pods[0].awaitReady()
	ada.findsAll(pods[0].endpoint())

	for _, p := range pods {
		p.process.Kill()
		p.disconnect()
	}
	pods = m.startSet(box)
	pods[0].awaitMembers(3, 0)
	ada.post(pods[0].endpoint(), "after all were killed")
	ada.findsAll(pods[2].endpoint())
}

// TestStatefulSetScaling follows the steps of docs/run/containers.md for scaling and for a lost volume.
func TestStatefulSetScaling(t *testing.T) {
	deployTool(t, "kubectl")
	box := enterSandbox(t)
	if box == nil {
		return
	}
	m := kustomize(t, "gossip")
	pods := m.startSet(box)
	ada := firstUser(pods[0].container, pods[0].endpoint())
	ada.post(pods[0].endpoint(), "of three")
	fourth := m.member(box, 3)
	fourth.awaitReady()
	ada.findsAll(fourth.endpoint())
	ada.post(fourth.endpoint(), "of the fourth")

	// The manual warns of this: the container restarts, and is a member again.
	fourth.klatch("cluster", "leave")
	fourth.process.Stop(timeout)
	fourth.run(fourth.spec)
	fourth.awaitReady()
	pods[1].awaitMembers(4, 0)

	remove := func(p pod, running int) {
		t.Helper()
		p.terminate()
		gone := pods[1].awaitMembers(running, 1)[0]
		await(t, "the removal of "+p.name, func() error {
			return pods[1].command("/klatch", "cluster", "leave", "--node", gone.Node).Run()
		})
		p.deleteVolumes()
		pods[2].awaitMembers(running, 0)
	}
	remove(fourth, 3)
	ada.findsAll(pods[2].endpoint())

	remove(pods[0], 2)
	pods[0] = m.member(box, 0)
	pods[0].awaitReady()
	ada.findsAll(pods[0].endpoint())
	pods[0].awaitMembers(3, 0)
}
