# The checks of cost, and the benchmarks. They need an idle machine.
COST_CHECKS := bench-guard check-growth check-operations check-queries check-history check-store check-restore check-import \
	check-starts check-connections check-load check-watch check-groups check-push check-webhooks check-lists check-page

.PHONY: bench-costs bench bench-compare bin/compare $(COST_CHECKS)

# All of them, or those in CHECKS.
bench-costs:
	@.ci/each $(or $(CHECKS),$(COST_CHECKS))

$(COST_CHECKS): TIMEOUT = 60m
$(COST_CHECKS): build
check-starts check-lists check-page: tools

# The working tree against the last release, in small rooms and in a large one, at a low
# and a high load, and in pairs for long enough to include flushes. It fails on a clear
# regression. Then a small company must keep its bounds. It takes seven minutes on an idle machine.
BASELINE ?= $(lastword $(RELEASED))

bench-guard: bin/compare
	@bin/compare --no-regression --baseline $(BASELINE) --servers klatch,baseline --senders 5 --rounds 5 --duration 2s \
		rooms@4000 rooms@45000 hall@30000 hall@600000
	bin/compare --no-regression --baseline $(BASELINE) --servers klatch,baseline --stored 200000 --rounds 3 --duration 18s pairs@5000
	bin/klatch bench company --users 1000 --messages 100000 --length 0.25

# How costs grow with the work: prints the exponents, and fails above 1.1.
check-growth:
	@$(TEST) ./bench/growth -growth -v

# The CPU of every route, frame, MCP tool and command in a usual store and a tenfold one, and a bystander's wait.
# OPERATIONS holds flags, such as OPERATIONS='--seed 7 --only search'.
check-operations:
	@bin/klatch bench operations $(OPERATIONS)

# What each route costs in a store of a million messages, by Pebble's own counters.
check-queries:
	@$(TEST) ./internal/node -run TestQueryCosts -queries.rooms 1000 -queries.messages 1000000 -v

check-history:
	@$(TEST) ./storage -run TestDeepHistory -storage.deep 1000000 -v

# Search, check, export and backup of a large store.
check-store:
	@$(TEST) ./storage -run TestSearchCosts -storage.searched 1000000 -v
	$(TEST) ./storage -run TestCheckRate -storage.million 1000000 -v
	$(TEST) ./storage -run TestExportSpeed -storage.export 1000000 -v
	$(TEST) ./storage/backup -run TestCost -backup.cost 200000 -v

# A restore from the continuous backup.
check-restore:
	@$(TEST) ./storage/continuous -run TestRestoreSpeed -continuous.messages 1000000 -v

# The speed of an import of a million messages, and kill -9 halfway through one.
check-import:
	@$(TEST) ./cli/e2e -run TestImportSpeed -import.speed 1000000 -v
	$(TEST) ./cli/e2e -run TestImportInterrupted -import.posts 1000000 -parallel 1 -v

# How long a new node on NATS needs after 200,000 earlier starts; then erasure, backup and restore.
check-starts:
	@$(TEST) ./cluster/jetstream -run TestManyStarts -jetstream.starts 200000 -parallel 1 -v | grep -v level=

# The CPU and memory of a start, an idle node and a plain reconnect, against the last release.
check-connections: have-releases
	@$(TEST) ./cli/e2e -run TestConnectionCosts -connections.rounds 3 -v

# 1,000 users at 200 posts a second; then 500 users in one room with and without
# one who does not read, in turns, so that a noisy machine troubles both.
STALL := --users 500 --rooms 1 --rate 20 --body 12000 --duration 25s
check-load:
	@for i in 1 2 3; do bin/klatch bench rooms; done
	for i in 1 2 3; do
		bin/klatch bench $(STALL) hall
		bin/klatch bench $(STALL) --stalled 1 hall
	done

# Reactions in a room of 1,000: watching over Socket.IO costs at most 1.3 times the CPU of WebSocket.
check-watch:
	@$(TEST) ./cli/e2e -run TestWatchCost -watch.rounds 5 -v

# A group of 10,000 connected people is attached to a room.
check-groups:
	@$(TEST) ./cli/e2e -run TestAttachSpeed -attach.people 10000 -v

# The latency of posts while @room notifies 10,000 subscribers, and what Web Push costs other posts.
PUSH_ROUNDS ?= 3
check-push:
	@$(TEST) ./cli/e2e -run 'TestPush.*Speed' -push.rounds $(PUSH_ROUNDS) -v

# A receiver misses 100,000 or 300,000 events and then gets all; the node's live heap; the speed of posts
# without a webhook, with a dead receiver and with a live one.
WEBHOOK_ROUNDS ?= 5
check-webhooks:
	@$(TEST) ./cli/e2e -run 'TestWebhook(Memory|Speed|WithAFailingRoom)' -webhooks.events 100000 -webhooks.rounds $(WEBHOOK_ROUNDS) -v

# How long the lists of the administration area take in a browser, with 100,000 accounts.
check-lists:
	@$(TEST) ./web/e2e -run TestAdminLists -admin.accounts 100000 -v

# The web client's starts, scrolling and memory.
check-page:
	@$(TEST) ./web/e2e -run 'TestStarts$$' -starts 5 -v
	$(TEST) ./web/e2e -run 'TestScroll$$' -scroll.messages 1000000 -v
	$(TEST) ./web/e2e -run TestHeap -heap.time 30m -v

# The remaining targets only print figures, so they are in no list.

bench:
	@go test -run '^$$' -bench . -benchmem -timeout 60m ./...

bin/compare:
	@go -C bench/compare build -o $(CURDIR)/bin/compare .

# klatch and other servers under the same loads, alternating. COMPARE holds the
# arguments, such as COMPARE='--rounds 5 rooms hall'; bin/compare -h lists them.
# First it installs the other servers where they are missing, and checks that each
# works.
bench-compare: build bin/compare
	@missing=()
	command -v node >/dev/null && command -v npm >/dev/null || { echo "the other servers need Node.js 26 or later, with npm: install it" >&2; exit 1; }
	for tool in redis-server wrk; do command -v "$$tool" >/dev/null || missing+=("$$tool"); done
	compgen -G '/usr/lib/postgresql/*/bin/postgres' >/dev/null || command -v postgres >/dev/null || missing+=(postgresql)
	log=$$(mktemp)
	trap 'rm -f "$$log"' EXIT
	if [ "$${#missing[@]}" -gt 0 ]; then
		sudo=
		[ "$$(id -u)" = 0 ] || sudo=sudo
		echo "installing $${missing[*]} for the other servers" >&2
		{ $$sudo apt-get update -q && $$sudo env DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends "$${missing[@]}"; } >"$$log" 2>&1 || { cat "$$log" >&2; exit 1; }
	fi
	for server in socketio express uwebsockets; do
		npm --prefix "bench/compare/$$server" ci --ignore-scripts --no-audit --no-fund >"$$log" 2>&1 || { cat "$$log" >&2; exit 1; }
	done
	bin/compare --klatch bin/klatch --check >&2
	bin/compare --klatch bin/klatch $(COMPARE)
