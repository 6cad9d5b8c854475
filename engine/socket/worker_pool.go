package socket

import "sync"

// workerPool runs tasks in goroutines that it reuses. A new goroutine starts with a small
// stack, and copies it twice while it handles a message.
//
// Tasks wait in a queue, from which a worker takes one after the other. A task may block, so
// while the queue is not empty one further worker is always on its way. A burst of short
// tasks therefore needs few goroutines, and no task waits for another to end.
type workerPool[T any] struct {
	// Fixed.
	work func(T)
	most int // how many goroutines may wait for work; further ones end

	mu     sync.Mutex
	tasks  []T // from index first on
	first  int
	idle   []chan struct{} // the last one was used most recently
	coming bool            // a worker has been woken or started, and has not looked at the queue yet
	over   bool
}

// do runs a task in a worker, and returns at once.
func (p *workerPool[T]) do(task T) {
	p.mu.Lock()
	p.tasks = append(p.tasks, task)
	p.recruitAndUnlock()
}

// recruitAndUnlock makes sure that a worker is on its way if tasks wait.
func (p *workerPool[T]) recruitAndUnlock() {
	if p.coming || len(p.tasks) == 0 {
		p.mu.Unlock()
		return
	}
	p.coming = true
	last := len(p.idle) - 1
	if last < 0 {
		p.mu.Unlock()
		go p.run(true)
		return
	}
	worker := p.idle[last]
	p.idle = p.idle[:last]
	p.mu.Unlock()
	worker <- struct{}{}
}

// start starts most workers in advance. So the number of idle workers is always the same,
// and tests that count goroutines can distinguish a leak from a pool that has grown.
func (p *workerPool[T]) start() {
	for range p.most {
		go p.run(false)
	}
}

// run runs tasks until the worker is no longer needed.
func (p *workerPool[T]) run(recruited bool) {
	wake := make(chan struct{}, 1)
	for {
		p.mu.Lock()
		if recruited {
			p.coming, recruited = false, false
		}
		switch {
		case len(p.tasks) > 0:
			task := p.popLocked()
			p.recruitAndUnlock()
			p.work(task)
		case p.over || len(p.idle) >= p.most:
			p.mu.Unlock()
			return
		default:
			p.idle = append(p.idle, wake)
			p.mu.Unlock()
			_, recruited = <-wake
		}
	}
}

func (p *workerPool[T]) popLocked() T {
	task := p.tasks[p.first]
	clear(p.tasks[p.first : p.first+1])
	if p.first++; 2*p.first >= len(p.tasks) { // so the slice is reused, and empty when no task waits
		left := copy(p.tasks, p.tasks[p.first:])
		clear(p.tasks[left:])
		p.tasks, p.first = p.tasks[:left], 0
	}
	return task
}

// stop ends the idle workers, and the others when no task is left.
func (p *workerPool[T]) stop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.over = true
	for _, worker := range p.idle {
		close(worker)
	}
	p.idle = nil
}
