# One node on port 8080. See docs/run/containers.md.
name: klatch

services:
  klatch:
    image: klatch # it runs as user 65532, and has its own health check
    restart: unless-stopped
    ports:
      - "8080:8080"
    environment:
      KLATCH_PUBLIC_URL: ${KLATCH_PUBLIC_URL:-}
      KLATCH_TRUSTED_PROXIES: ${KLATCH_TRUSTED_PROXIES:-}
      KLATCH_LIVEKIT_URL: ${KLATCH_LIVEKIT_URL:-}
      KLATCH_LIVEKIT_SECRET: ${KLATCH_LIVEKIT_SECRET:-}
      KLATCH_MEETING_URL: ${KLATCH_MEETING_URL:-}
    volumes:
      - data:/var/lib/klatch
    stop_grace_period: 20s # draining takes up to ten seconds
    mem_limit: 1g # the node sizes its caches to fit
    ulimits:
      nofile: 65536
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

  # Only for calls: see docs/run/calls.md.
  livekit:
    profiles: [calls]
    image: livekit/livekit-server:v1.14.0
    user: "65534:65534"
    ports: # never publish 7880: there, removed users could return to a call
      - "7881:7881"
      - "7882:7882/udp"
    environment:
      LIVEKIT_CONFIG: ${LIVEKIT_CONFIG:-}
    stop_grace_period: 2s # it would wait until all calls have ended; pages rejoin
    restart: unless-stopped
    ulimits:
      nofile: 65536
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

volumes:
  data:
