package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// This file finds the nodes behind the addresses of --join and of the roster.

// maxSearched bounds the names that one search follows.
const maxSearched = 1024

// lookupTimeout leaves the resolver time to try a second name server.
const lookupTimeout = 15 * time.Second

// search probes the addresses of --join, and those that the empty nodes there want to join, and
// adopts the lineage of the cluster that it finds. It returns why it could not decide.
func (c *Cluster) search() error {
	var mu sync.Mutex
	var unanswered error
	found, asked := map[string]*peerInfo{}, map[string]bool{}
	for next := c.cfg.Join; len(next) > 0; {
		var names []string
		for _, name := range next {
			if name = WithPort(name); !asked[name] {
				asked[name], names = true, append(names, name)
			}
		}
		if len(asked) > maxSearched {
			return fmt.Errorf("--join resolves to more than %d addresses: list fewer", maxSearched)
		}
		next = nil
		unanswered = errors.Join(unanswered, c.eachAddress(names, func(address string) error {
			p, err := c.probe(address)
			if err == nil && p.Origin == c.origin && p.Boot != c.boot {
				return errSelf
			}
			if err == nil && p.Origin != c.origin {
				mu.Lock()
				defer mu.Unlock()
				found[address], next = p, append(next, p.Join...)
			}
			return err
		}))
	}
	origins, err := chooseLineage(found, unanswered)
	if err == nil && c.mustRestore(found) {
		err = errRestoreFirst
	}
	c.mu.Lock()
	c.restoreFirst = err == errRestoreFirst
	c.onlySelf = err == nil && len(origins) == 0
	c.mu.Unlock()
	c.replan()
	if err != nil || !c.mayAdopt() {
		return err
	}
	if err := c.adopt(origins); err != nil {
		return err
	}
	return c.contactAll(slices.Collect(maps.Keys(found)))
}

// mustRestore reports whether empty nodes would found a cluster although one of them has a backup.
func (c *Cluster) mustRestore(found map[string]*peerInfo) bool {
	backup := c.cfg.RestoreAdvice != ""
	for _, p := range found {
		if !p.undecided() {
			return false
		}
		backup = backup || p.HasBackup
	}
	return backup
}

// chooseLineage returns the lineage that an empty node adopts, given the nodes that it has found,
// by address, and the error of the addresses that did not answer.
func chooseLineage(found map[string]*peerInfo, unanswered error) (lineage, error) {
	var best string
	founders := lineage{}
	for _, address := range slices.Sorted(maps.Keys(found)) {
		switch p := found[address]; {
		case p.undecided():
			maps.Copy(founders, p.lineage)
		case best == "" || found[best].empty && !p.empty:
			best = address
		case !p.empty && !p.lineage.overlaps(found[best].lineage):
			return nil, fmt.Errorf("%s and %s belong to different installations: remove one of them from --join", best, address)
		case p.conflicts(found[best]):
			return nil, fmt.Errorf("%s and %s: %w", best, address, errOtherHistory)
		}
	}
	if best != "" {
		return found[best].lineage, nil
	}
	return founders, unanswered
}

// contactAll exchanges member lists with the nodes of this cluster behind some names.
func (c *Cluster) contactAll(names []string) error {
	return c.eachAddress(names, func(address string) error {
		err := c.contact(address)
		if errors.Is(err, errForeign) || errors.Is(err, errUnverified) {
			return fmt.Errorf("%s: %w", address, err)
		}
		return err
	})
}

// eachAddress calls visit, concurrently, for every address of some names but this node's own.
func (c *Cluster) eachAddress(names []string, visit func(address string) error) error {
	return concurrently(names, func(name string) error {
		families, err := c.resolve(name)
		if err != nil {
			return err
		}
		// A name may have addresses of both IP versions, of which the nodes listen on one.
		var answered atomic.Bool
		err = concurrently(families, func(addresses []string) error {
			err := concurrently(slices.DeleteFunc(addresses, func(a string) bool { return a == c.Addr() }), visit)
			if err == nil {
				answered.Store(true)
			}
			return err
		})
		if answered.Load() {
			return nil
		}
		return err
	})
}

// resolve returns the addresses of HOST:PORT, grouped by IP version.
func (c *Cluster) resolve(name string) ([][]string, error) {
	host, port, err := net.SplitHostPort(name)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(c.ctx, lookupTimeout)
	defer cancel()
	ips, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	families := map[bool][]string{}
	for _, ip := range ips {
		ip = ip.Unmap()
		families[ip.Is4()] = append(families[ip.Is4()], net.JoinHostPort(ip.String(), port))
	}
	return slices.Collect(maps.Values(families)), err
}

func concurrently[T any](items []T, do func(T) error) error {
	errs := make([]error, len(items))
	var wg sync.WaitGroup
	for i, item := range items {
		wg.Go(func() { errs[i] = do(item) })
	}
	wg.Wait()
	return errors.Join(errs...)
}
