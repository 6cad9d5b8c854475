package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/bench"
	"github.com/klatch-chat/klatch/internal/testenv/child"
	"github.com/klatch-chat/klatch/internal/testenv/natstest"
	"github.com/klatch-chat/klatch/internal/testenv/s3test"
)

// clusterSize is the number of nodes of every cluster that is compared, and of brokers.
const clusterSize = 3

// klatchGossip uses the write concern majority, which is what NATS gives.
func (r *running) klatchGossip(ctx context.Context) error {
	addrs, err := child.FreeAddrs(clusterSize)
	if err != nil {
		return err
	}
	return r.klatchNodes(ctx, func(i int) []string {
		args := []string{"--cluster-addr", addrs[i], "--write-concern", "majority"}
		if i > 0 {
			args = append(args, "--join", addrs[0])
		}
		return args
	})
}

// klatchNATS counts the CPU and memory of the brokers too. The bucket is in this process.
func (r *running) klatchNATS(ctx context.Context) error {
	servers, err := natstest.Loopback(clusterSize)
	if err != nil {
		return err
	}
	brokers, err := natstest.Open(ctx, natstest.Options{Dir: r.dir, Servers: servers})
	if err != nil {
		return err
	}
	s3 := httptest.NewServer(s3test.Handler())
	r.stops = append(r.stops, func() error { brokers.Stop(); s3.Close(); return nil })
	for i := range servers {
		r.pids = append(r.pids, brokers.Process(i).PID())
	}
	for _, v := range s3test.Env() { // the nodes inherit them
		name, value, _ := strings.Cut(v, "=")
		if err := os.Setenv(name, value); err != nil {
			return err
		}
	}
	return r.klatchNodes(ctx, func(int) []string {
		return []string{"--nats", brokers.URL(), "--files-bucket", s3.URL + "/" + s3test.Bucket}
	})
}

// klatchNodes starts the nodes of a cluster, each when the one before is ready.
func (r *running) klatchNodes(ctx context.Context, args func(node int) []string) error {
	secret := []byte(rand.Text() + rand.Text())
	for i := range clusterSize {
		err := r.klatchNode(ctx, bench.ServerConfig{Binary: r.files.klatch, Data: filepath.Join(r.dir, fmt.Sprint("node", i)), Secret: secret, Args: args(i)})
		if err == nil {
			err = awaitReady(ctx, r.urls[i])
		}
		if err != nil {
			return fmt.Errorf("node %d: %w", i, err)
		}
	}
	return nil
}

func awaitReady(ctx context.Context, url string) error {
	client := http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	for deadline := time.Now().Add(startPatience); time.Now().Before(deadline) && ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
		resp, err := client.Get(url + "/readyz")
		if err != nil {
			return err
		}
		if resp.Body.Close(); resp.StatusCode == http.StatusOK {
			return nil
		}
	}
	return fmt.Errorf("not ready after %s", startPatience)
}
