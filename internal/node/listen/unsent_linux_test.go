package listen

import (
	"io"
	"net"
	"net/http"
	"testing"
	"time"
)

func TestKernelTakesLittleForAClientThatDoesNotRead(t *testing.T) {
	taken := make(chan int, 1)
	l, _ := testQueue(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		conn, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			t.Error(err)
			close(taken)
			return
		}
		defer conn.Close()
		_ = conn.SetWriteDeadline(time.Now().Add(200 * time.Millisecond))
		n, _ := conn.Write(make([]byte, 8<<20))
		taken <- n
	}), nil, ample())
	conn := knock(t, l)
	if err := conn.(*net.TCPConn).SetReadBuffer(64 << 10); err != nil {
		t.Fatal(err)
	}
	if _, err := io.WriteString(conn, "GET / HTTP/1.1\r\nHost: x\r\n\r\n"); err != nil {
		t.Fatal(err)
	}
	if n := <-taken; n > 512<<10 { // with what the client's kernel has received
		t.Errorf("the kernel took %d bytes", n)
	}
}
