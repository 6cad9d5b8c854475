#!/usr/bin/env bash
# Runs klatch and the desk until Ctrl-C, with new data each time. docs/build/widget.md#a-support-desk explains it.
set -euo pipefail
cd "$(dirname "$0")"
if ! grep -qsF "\"$(node ../../../web/client/pack.mjs --version)\"" node_modules/@klatch/client/package.json; then # it is not on npm
	[ -d ../../../web/node_modules ] || npm --prefix ../../../web ci -w client
	npm install --no-save "$(node ../../../web/client/pack.mjs)"
fi
node_modules/.bin/tsc --ignoreConfig --strict --skipLibCheck --module nodenext --outDir dist visitor.ts

KLATCH_DATA=$(mktemp -d) KLATCH_AUTH_JWT_SECRET=$(head -c 32 /dev/urandom | base64)
export KLATCH_DATA KLATCH_AUTH_JWT_SECRET PORT=${PORT:-3000} KLATCH_ADDR=${KLATCH_ADDR:-127.0.0.1:8080}
klatch serve --app-mode on --cors-origins "http://127.0.0.1:$PORT" --ops-addr off --log-level warn &
trap 'kill $! 2>/dev/null || true; wait; rm -rf "$KLATCH_DATA"' EXIT
until klatch health >/dev/null 2>&1; do kill -0 $! && sleep 0.2 || exit 1; done
klatch admin user add backend --bot --role admin >/dev/null
BACKEND_TOKEN=$(klatch admin token add --quiet --backend backend) node server.ts
