package redisadapter

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine/socketio"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/redistest"
)

// TestFleet runs testdata/js/fleet.test.mjs: the published servers, emitters and clients on
// Node.js share a Redis with a server of this process.
func TestFleet(t *testing.T) {
	t.Parallel()
	testenv.Tool(t, "npm")
	redis := redistest.Start(t)
	s := startServer(t, Config{URL: "redis://" + redis.Addr})
	serveControl(s.Server, serveFleet(s.Server), redis)

	dir := t.TempDir()
	check(t, os.CopyFS(dir, os.DirFS("testdata/js")))
	run := func(args ...string) []byte {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		c := exec.CommandContext(ctx, args[0], args[1:]...)
		c.Dir, c.Env, c.WaitDelay = dir, append(os.Environ(), "SERVER="+s.url, "REDIS=redis://"+redis.Addr), 5*time.Second
		out, err := c.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s\n%s", args[0], err, out, s.log.String())
		}
		return out
	}
	run("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund")
	// The servers keep a timer for each acknowledged broadcast until its timeout.
	out := run("node", "--test-reporter=tap", "--test-force-exit", "fleet.test.mjs")
	if !bytes.Contains(out, []byte("\n# fail 0")) || bytes.Contains(out, []byte("\n# pass 0")) {
		t.Fatalf("the suite did not pass:\n%s", out)
	}
	if log := s.log.String(); strings.Contains(log, "malformed") || strings.Contains(log, "failed") || strings.Contains(log, "ERROR") {
		t.Errorf("the log reports a problem:\n%s", log)
	}
}

// serveFleet adds the handlers that the servers of the suite have.
func serveFleet(srv *socketio.Server) (tenants *socketio.ParentNamespace) {
	admit := func(s *socketio.Socket) error {
		var auth struct{ Rooms []any }
		err := json.Unmarshal(s.Handshake().Auth, &auth)
		for _, room := range auth.Rooms {
			err = cmp.Or(err, s.Join(fmt.Sprint(room)))
		}
		s.SetData(map[string]string{"server": "go"})
		s.On("rooms", func(e *socketio.Event) { _ = e.Ack(s.Rooms()[1:]) })
		s.On("say", func(e *socketio.Event) {
			var room, text string
			if e.Bind(&room, &text) == nil {
				_ = s.To(room).Emit("said", text)
			}
		})
		return err
	}
	srv.Use(admit)
	tenants = srv.OfMatching(regexp.MustCompile("^/tenant").MatchString)
	tenants.Use(admit)
	tenants.OnConnection(func(s *socketio.Socket) { _ = s.Emit("welcome") })
	srv.OnServerSideEmit("echo", func(e *socketio.ServerEvent) {
		var value struct {
			N    int    `json:"n"`
			Data []byte `json:"data"`
		}
		// A listener may ask the fleet before it acknowledges.
		if _, err := srv.FetchSockets(context.Background()); err == nil && e.Bind(&value) == nil {
			_ = e.Ack(map[string]any{"server": "go", "value": value})
		}
	})
	srv.OnServerSideEmit("tell", func(e *socketio.ServerEvent) {
		var room, value string
		if e.Bind(&room, &value) == nil {
			_ = srv.Local().To(room).Emit("told", value)
		}
	})
	return tenants
}

// serveControl lets the suite call the server's methods.
func serveControl(srv *socketio.Server, tenants *socketio.ParentNamespace, redis *redistest.Server) {
	srv.Of("/control").OnConnection(func(s *socketio.Socket) {
		s.OnAny(func(e *socketio.Event) {
			result, err := control(srv, tenants, redis, e)
			response := map[string]any{"result": result}
			if err != nil {
				response["error"] = err.Error()
			}
			_ = e.Ack(response)
		})
	})
}

func control(srv *socketio.Server, tenants *socketio.ParentNamespace, redis *redistest.Server, e *socketio.Event) (any, error) {
	var selection struct {
		Namespace       string
		Rooms, Except   []string
		Local, Volatile bool
		Timeout         time.Duration // in milliseconds
	}
	args, err := e.Values()
	if err = cmp.Or(err, e.Bind(&selection)); err != nil {
		return nil, err
	}
	n := srv.Namespace
	for _, child := range tenants.Children() { // Of would keep it permanently
		if child.Name() == selection.Namespace {
			n = child
		}
	}
	b := n.To(selection.Rooms...).Except(selection.Except...)
	if selection.Local {
		b = b.Local()
	}
	if selection.Volatile {
		b = b.Volatile()
	}
	ctx, cancel := context.WithTimeout(context.Background(), cmp.Or(selection.Timeout*time.Millisecond, timeout))
	defer cancel()
	var rooms []string
	switch e.Name {
	case "emit":
		return nil, b.Emit(args[1].(string), args[2:]...)
	case "emitStruct":
		return nil, b.Emit("struct", struct {
			Z     time.Time `json:"z"`
			A     []byte    `json:"a"`
			Nil   *int      `json:"nil"`
			Large uint64    `json:"large"`
		}{time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), []byte{1, 2, 3}, nil, 1 << 63})
	case "emitWithAck":
		return firstValues(b.EmitWithAck(ctx, args[1].(string), args[2:]...))
	case "serverSideEmit":
		return nil, n.ServerSideEmit(args[1].(string), args[2:]...)
	case "serverSideEmitWithAck":
		return firstValues(n.ServerSideEmitWithAck(ctx, args[1].(string), args[2:]...))
	case "fetchSockets":
		sockets, err := b.FetchSockets(ctx)
		return describe(sockets), err
	case "join":
		err = e.Bind(nil, &rooms)
		return nil, cmp.Or(err, b.Join(rooms...))
	case "leave":
		err = e.Bind(nil, &rooms)
		b.Leave(rooms...)
	case "disconnectSockets":
		b.DisconnectSockets(args[1].(bool))
	case "killRedis":
		redis.Kill()
	case "restartRedis":
		err = redis.Restart()
	default:
		err = fmt.Errorf("unknown operation %s", e.Name)
	}
	return nil, err
}

func firstValues(acks []*socketio.Args, err error) ([]any, error) {
	values := make([]any, len(acks))
	for i, ack := range acks {
		if ack.Len() > 0 {
			err = cmp.Or(err, ack.Bind(&values[i]))
		}
	}
	return values, err
}

// describe returns sockets as fetchSockets does in JavaScript.
func describe(sockets []socketio.SocketInfo) (all []any) {
	type fields = map[string]any
	for _, s := range sockets {
		h := s.Handshake
		address, _, _ := strings.Cut(h.Address, ":")
		all = append(all, fields{"id": s.ID, "rooms": s.Rooms, "data": s.Data, "handshake": fields{
			"auth": h.Auth, "query": fields{"q": h.Query.Get("q")}, "address": address, "headers": fields{"host": h.Host},
			"issued": h.Time.UnixMilli(), "url": h.URL,
		}})
	}
	return all
}
