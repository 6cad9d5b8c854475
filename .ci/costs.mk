# The checks of cost, and the benchmarks. They need an idle machine.
COST_CHECKS := bench-guard check-operations check-load check-page

.PHONY: bench-costs bench bench-compare bin/compare $(COST_CHECKS)

# All of them, or those in CHECKS.
bench-costs:
	@.ci/each $(or $(CHECKS),$(COST_CHECKS))

$(COST_CHECKS): TIMEOUT = 60m
$(COST_CHECKS): build
check-load check-page: tools

# The working tree against the last release, in small rooms and in a large one, at a low
# and a high load, and in pairs for long enough to include flushes. It fails on a clear
# regression. Then a small company must keep its bounds. It takes seven minutes on an idle machine.
BASELINE ?= $(lastword $(RELEASED))

bench-guard: bin/compare
	@bin/compare --no-regression --baseline $(BASELINE) --servers klatch,baseline --senders 5 --rounds 5 --duration 2s \
		rooms@4000 rooms@45000 hall@30000 hall@600000
	bin/compare --no-regression --baseline $(BASELINE) --servers klatch,baseline --stored 200000 --rounds 3 --duration 18s pairs@5000
	bin/klatch bench company --users 1000 --messages 100000 --length 0.25

# The CPU and the counts of every route, frame, MCP tool and command in a usual store and a tenfold one, and a bystander's wait.
# OPERATIONS holds flags, such as OPERATIONS='--seed 7 --only search'.
check-operations:
	@bin/klatch bench operations $(OPERATIONS)

# What takes a sustained load, a cluster or a bucket, and so has no row among the operations:
#   - 1,000 users at 200 posts a second; then 500 users in one room with and without one who does not read,
#     in turns, so that a noisy machine troubles both
#   - posts during a backup, and while @room notifies 10,000 subscribers
#   - the heap while a webhook's receiver misses 100,000 or 300,000 events, and a room that it always refuses
#   - kill -9 halfway through an import, and a restore from the continuous backup, with a million messages
#   - an export and a check of a million messages, against a bare scan
#   - a new node with gossip, and one on NATS after 200,000 earlier starts
STALL := --users 500 --rooms 1 --rate 20 --body 12000 --duration 25s
check-load:
	@for i in 1 2 3; do bin/klatch bench rooms; done
	for i in 1 2 3; do
		bin/klatch bench $(STALL) hall
		bin/klatch bench $(STALL) --stalled 1 hall
	done
	$(TEST) ./storage/backup -run TestCost -backup.cost 200000 -v
	$(TEST) ./cli/e2e -run TestPushSpeed -push.rounds 3 -v
	$(TEST) ./cli/e2e -run 'TestWebhook(Memory|WithAFailingRoom)' -webhooks.events 100000 -webhooks.costs -v
	$(TEST) ./cli/e2e -run TestImportInterrupted -import.posts 1000000 -parallel 1 -v
	$(TEST) ./storage/continuous -run TestRestoreSpeed -continuous.messages 1000000 -v
	$(TEST) ./storage -run TestScanRates -storage.scanned 1000000 -v
	$(TEST) ./bench/growth -growth -v
	$(TEST) ./cluster/jetstream -run TestManyStarts -jetstream.starts 200000 -parallel 1 -v | grep -v level=

# The web client's lists with 100,000 accounts, and its starts, scrolling and memory.
check-page:
	@$(TEST) ./web/e2e -run TestAdminLists -admin.accounts 100000 -v
	$(TEST) ./web/e2e -run 'TestStarts$$' -starts 5 -v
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
	command -v redis-server >/dev/null || missing+=(redis-server)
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
