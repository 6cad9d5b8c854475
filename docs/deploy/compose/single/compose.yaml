# One node on port 8080. See docs/deploy.md.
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
    volumes:
      - data:/var/lib/klatch
    stop_grace_period: 20s # draining takes up to ten seconds
    mem_limit: 1g # the node sizes its caches to fit
    ulimits:
      nofile: 65536
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

volumes:
  data:
