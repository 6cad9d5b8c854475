# Three nodes behind HAProxy on port 8080. See docs/run/containers.md.
name: klatch-cluster

x-hardened: &hardened
  restart: unless-stopped
  ulimits:
    nofile: 65536
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *hardened
  image: klatch # it runs as user 65532, and has its own health check
  # A new cluster forms once all three respond, so no node depends on another's health.
  command: [serve, --join, "node1,node2,node3"]
  environment:
    KLATCH_CLUSTER_KEY: ${KLATCH_CLUSTER_KEY:?write it into .env, from docker run --rm klatch cluster key}
    KLATCH_PUBLIC_URL: ${KLATCH_PUBLIC_URL:-}
    KLATCH_LIVEKIT_URL: ${KLATCH_LIVEKIT_URL:-}
    KLATCH_LIVEKIT_SECRET: ${KLATCH_LIVEKIT_SECRET:-}
    KLATCH_MEETING_URL: ${KLATCH_MEETING_URL:-}
    # Docker's address pools. The nodes publish no port, and HAProxy replaces X-Forwarded-For.
    KLATCH_TRUSTED_PROXIES: 10.0.0.0/8,172.16.0.0/12,192.168.0.0/16
  stop_grace_period: 20s # draining takes up to ten seconds
  mem_limit: 1g # the node sizes its caches to fit

services:
  node1:
    <<: *node
    volumes:
      - data1:/var/lib/klatch
  node2:
    <<: *node
    volumes:
      - data2:/var/lib/klatch
  node3:
    <<: *node
    volumes:
      - data3:/var/lib/klatch

  balancer:
    <<: *hardened
    image: haproxy:3.2-alpine
    user: haproxy
    ports:
      - "8080:8080"
    volumes:
      - ./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro
    healthcheck:
      test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:8080/readyz"]
      interval: 5s
      start_period: 60s

  # Only for calls: see docs/run/calls.md.
  livekit:
    <<: *hardened
    profiles: [calls]
    image: livekit/livekit-server:v1.14.0
    user: "65534:65534"
    ports: # never publish 7880: there, removed users could return to a call
      - "7881:7881"
      - "7882:7882/udp"
    environment:
      LIVEKIT_CONFIG: ${LIVEKIT_CONFIG:-}
    stop_grace_period: 2s # it would wait until all calls have ended; pages rejoin

volumes:
  data1:
  data2:
  data3:
