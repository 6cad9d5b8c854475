package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"text/tabwriter"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/klatch-chat/klatch/bench/corpus"
	wire "github.com/klatch-chat/klatch/engine/client"
)

// searchRooms is the number of rooms. The user who searches is in all of them.
const searchRooms = 200

// searchQuery is a search in both languages. PostgreSQL divides these words as klatch does.
type searchQuery struct{ klatch, tsquery string }

// searchCase makes other words for each round, so that no cache of results decides.
type searchCase struct {
	name  string
	query func(round int) searchQuery
}

func searchCases(c *corpus.Corpus) []searchCase {
	from := func(rank, round int) string { return c.Word(rank + round%rank) }
	word := func(w string) searchQuery { return searchQuery{`"` + w + `"`, w} }
	return []searchCase{
		{"a rare word", func(i int) searchQuery { return word(from(20_000, i)) }},
		{"a word in every message", func(int) searchQuery { return word(corpus.Everywhere) }},
		{"two words", func(i int) searchQuery {
			return searchQuery{`"` + from(30, i) + `" "` + from(300, i) + `"`, from(30, i) + " & " + from(300, i)}
		}},
		{"a phrase", func(i int) searchQuery {
			return searchQuery{`"` + from(7, i) + " " + from(100, i) + `"`, from(7, i) + " <-> " + from(100, i)}
		}},
		{"a beginning", func(i int) searchQuery { return searchQuery{from(3000, i)[:3], from(3000, i)[:3] + ":*"} }},
	}
}

// searches compares klatch with PostgreSQL's full-text search: both store the same messages,
// and answer the same queries over a socket, with the newest 50 messages of the user's rooms.
func searches(ctx context.Context, args []string, out, progress io.Writer) (err error) {
	f := flag.NewFlagSet("compare search", flag.ContinueOnError)
	f.SetOutput(progress)
	messages := f.Int("messages", 1_000_000, "`N` messages in all rooms")
	rounds := f.Int("rounds", 300, "`N` queries of each kind")
	marks := f.Bool("marks", false, "PostgreSQL also marks the words in its results, as klatch always does")
	var given files
	f.StringVar(&given.klatch, "klatch", "", "`BINARY` of klatch (default: built now)")
	if err := f.Parse(args); err != nil {
		return err
	}
	h, err := openHouse()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, h.close()) }()
	contestants := []contender{contenders[0], {name: "postgres", start: func(r *running, ctx context.Context) error {
		_, err := r.postgres(ctx)
		return err
	}}}
	if given, err = prepared(ctx, &comparison{house: h, contenders: contestants}, given); err != nil {
		return err
	}
	var servers []*running
	for _, c := range contestants {
		r, err := c.run(ctx, h, given)
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, r.stop()) }()
		servers = append(servers, r)
	}
	k, err := servers[0].fillSearch(ctx, *messages, progress)
	if err != nil {
		return fmt.Errorf("klatch: %w", err)
	}
	db, err := pgx.Connect(ctx, "host="+servers[1].dir+" user=postgres")
	if err != nil {
		return err
	}
	defer db.Close(ctx)
	if err := fillPostgres(ctx, db, *messages, progress); err != nil {
		return fmt.Errorf("PostgreSQL: %w", err)
	}
	conn, err := net.Dial("tcp", strings.TrimPrefix(servers[0].urls[0], "http://"))
	if err != nil {
		return err
	}
	defer conn.Close()
	k.client = &http.Client{Transport: directTransport{conn, bufio.NewReaderSize(conn, 64<<10)}}
	return timeSearches(ctx, k, database{db, *marks}, *rounds, out)
}

// directTransport writes a request and reads its answer in the caller's goroutine, uncompressed, as
// PostgreSQL's client does. http.Transport wakes two more goroutines, which would count as the
// server's time.
type directTransport struct {
	conn net.Conn
	in   *bufio.Reader
}

func (t directTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if err := errors.Join(t.conn.SetDeadline(time.Now().Add(restPatience)), r.Write(t.conn)); err != nil {
		return nil, err
	}
	return http.ReadResponse(t.in, r)
}

// fillSearch posts the messages, and waits until all are indexed.
func (r *running) fillSearch(ctx context.Context, messages int, progress io.Writer) (u rest, err error) {
	if u, err = r.user(&http.Client{Timeout: restPatience}, "reader"); err != nil {
		return u, err
	}
	for i := range searchRooms {
		if _, err := u.do(ctx, http.MethodPost, "/rooms", nil, map[string]string{"name": searchRoom(i)}); err != nil {
			return u, err
		}
	}
	c, err := wire.Dial(ctx, wire.Config{URL: r.urls[0], Token: u.token})
	if err != nil {
		return u, err
	}
	defer c.Close()
	texts, begun := corpus.New(1), time.Now()
	free, failed := make(chan struct{}, 900), make(chan error, 1)
	var waiting sync.WaitGroup
	for i := range messages {
		free <- struct{}{}
		waiting.Add(1)
		err := c.PostAsync(wire.Post{Room: searchRoom(i % searchRooms), Body: texts.Text(i % searchRooms)}, func(_ wire.Posted, err error) {
			if err != nil {
				select {
				case failed <- err:
				default:
				}
			}
			<-free
			waiting.Done()
		})
		if err != nil {
			return u, err
		}
	}
	waiting.Wait()
	select {
	case err := <-failed:
		return u, err
	default:
	}
	fmt.Fprintf(progress, "klatch stored %d messages in %.0f s\n", messages, time.Since(begun).Seconds())
	for {
		p, err := u.search(ctx, corpus.Everywhere)
		if err != nil || !p.Incomplete {
			return u, err
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func searchRoom(i int) string { return fmt.Sprintf("room-%03d", i) }

type searchPage struct {
	Items      []struct{ Body string }
	Next       string
	Incomplete bool
}

func (u rest) search(ctx context.Context, q string) (p searchPage, err error) {
	a, err := u.do(ctx, http.MethodGet, searchPath(q), nil, nil)
	if err == nil {
		err = json.Unmarshal(a.body, &p)
	}
	return p, err
}

func searchPath(q string) string { return "/search?limit=50&q=" + url.QueryEscape(q) }

// fillPostgres makes a table of the same messages, with the usual index for full-text search. As in
// klatch, accents do not count.
func fillPostgres(ctx context.Context, db *pgx.Conn, messages int, progress io.Writer) error {
	begun := time.Now()
	if _, err := db.Exec(ctx, `create table messages (id bigint primary key, room int, body text,
		words tsvector generated always as (to_tsvector('simple', translate(body, 'äöü', 'aou'))) stored)`); err != nil {
		return err
	}
	texts, id := corpus.New(1), 0
	_, err := db.CopyFrom(ctx, pgx.Identifier{"messages"}, []string{"id", "room", "body"}, pgx.CopyFromFunc(func() ([]any, error) {
		if id == messages {
			return nil, nil
		}
		id++
		return []any{int64(id), int32((id - 1) % searchRooms), texts.Text((id - 1) % searchRooms)}, nil
	}))
	if err != nil {
		return err
	}
	for _, s := range []string{
		"create index words on messages using gin (words)",
		"create index newest on messages (room, id)",
		"vacuum analyze messages",
		"checkpoint",
	} {
		if _, err := db.Exec(ctx, s); err != nil {
			return err
		}
	}
	var text, index int64
	err = db.QueryRow(ctx, "select sum(octet_length(body)), pg_relation_size('words') from messages").Scan(&text, &index)
	fmt.Fprintf(progress, "PostgreSQL stored them in %.0f s: %d MB of text, an index of %d MB\n", time.Since(begun).Seconds(), text>>20, index>>20)
	return err
}

// askKlatch returns the newest 50 results, of several pages if one is short. The time ends when the
// answers are there, before they are decoded. A room of -1 means all.
func askKlatch(ctx context.Context, k rest, q string, room int) (found []string, ms float64, err error) {
	if room >= 0 {
		q += " in:" + searchRoom(room)
	}
	for path := searchPath(q); ; {
		begun := time.Now()
		answer, err := k.do(ctx, http.MethodGet, path, nil, nil)
		ms += milliseconds(begun)
		var page searchPage
		if err = cmp.Or(err, json.Unmarshal(answer.body, &page)); err != nil {
			return nil, 0, err
		}
		for _, m := range page.Items {
			found = append(found, m.Body)
		}
		if len(found) >= 50 || page.Next == "" {
			return found[:min(len(found), 50)], ms, nil
		}
		path = searchPath(q) + "&after=" + page.Next
	}
}

// database is PostgreSQL, and whether it marks the words that it finds.
type database struct {
	*pgx.Conn
	marks bool
}

var unmark = strings.NewReplacer("<b>", "", "</b>", "")

// askPostgres is askKlatch for PostgreSQL, with a prepared statement.
func askPostgres(ctx context.Context, db database, q string, room int) (found []string, ms float64, err error) {
	where, rooms := "room = $2", any(room)
	if room < 0 {
		all := make([]int32, searchRooms)
		for i := range all {
			all[i] = int32(i)
		}
		where, rooms = "room = any($2)", all
	}
	body := "body"
	if db.marks {
		body = `ts_headline('simple', body, to_tsquery('simple', $1), 'HighlightAll=true')`
	}
	begun := time.Now()
	rows, err := db.Query(ctx, `select `+body+` from messages where words @@ to_tsquery('simple', $1) and `+where+` order by id desc limit 50`, q, rooms)
	if err == nil {
		found, err = pgx.CollectRows(rows, pgx.RowTo[string])
	}
	ms = milliseconds(begun)
	for i := range found {
		found[i] = unmark.Replace(found[i])
	}
	return found, ms, err
}

// timeSearches times each case in one room and in all. It asks all queries of a case once, and then
// again, when both servers have what they read in their caches.
func timeSearches(ctx context.Context, k rest, db database, rounds int, out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "search\trooms\tasked\tresults\tklatch median\tp99\tPostgreSQL median\tp99\t(ms)")
	for _, c := range searchCases(corpus.New(1)) {
		for _, in := range []struct{ rooms, room int }{{1, 0}, {searchRooms, -1}} { // room 0 has the language of the words
			if err := db.DeallocateAll(ctx); err != nil { // or the plan of another case would stay
				return err
			}
			for _, asked := range []string{"first", "again"} {
				fmt.Fprintf(w, "%s\t%d\t%s", c.name, in.rooms, asked)
				if err := c.time(ctx, k, db, in.room, rounds, w); err != nil {
					return fmt.Errorf("%s in %d rooms: %w", c.name, in.rooms, err)
				}
			}
		}
	}
	return w.Flush()
}

// time sends each query to both servers, alternating, and checks that their answers are the same.
func (c searchCase) time(ctx context.Context, k rest, db database, room, rounds int, w io.Writer) error {
	var times [2][]float64
	results := 0
	for round := range rounds {
		q := c.query(round)
		ours, ourTime, ourErr := askKlatch(ctx, k, q.klatch, room)
		theirs, theirTime, err := askPostgres(ctx, db, q.tsquery, room)
		if err = errors.Join(ourErr, err); err != nil {
			return err
		}
		if !slices.Equal(ours, theirs) {
			return fmt.Errorf("%s: klatch finds %d messages and PostgreSQL %d, or others:\n%.300s\n%.300s", q.klatch,
				len(ours), len(theirs), strings.Join(ours, "\n"), strings.Join(theirs, "\n"))
		}
		times[0], times[1], results = append(times[0], ourTime), append(times[1], theirTime), results+len(ours)
	}
	fmt.Fprintf(w, "\t%.1f", float64(results)/float64(rounds))
	for _, t := range times {
		slices.Sort(t)
		fmt.Fprintf(w, "\t%.2f\t%.2f", t[len(t)/2], t[len(t)*99/100])
	}
	fmt.Fprintln(w)
	return nil
}

func milliseconds(since time.Time) float64 { return float64(time.Since(since).Microseconds()) / 1000 }
