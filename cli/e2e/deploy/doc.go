// Package deploy tests the Dockerfile's settings and the files in docs/deploy.
//
// Its names may change in any release.
//
// docker-compose and kubectl render the files, and the tests then do the part of the container
// engine. They run each container's arguments and environment unchanged: as its user, in a root
// directory with only the binary and its volumes, and with its own IP address and a DNS server.
// That needs root; other users only validate the files.
//
// No engine, scheduler or API server takes part. So nothing here checks the effect of resource
// limits, the network policy, the disruption budget or the autoscaler.
//
// Loopback with rewritten addresses would need no root, but klatch behaves differently there: it
// needs no key, and has no address to choose.
package deploy
