package bucket

import (
	"net"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv/s3test"
)

// The timeout of an upload takes a completed write for progress.
func TestKernelHidesLittleOfAnUpload(t *testing.T) {
	s3test.Setenv(t)
	l, err := net.Listen("tcp", "127.0.0.1:0") // nothing reads
	noError(t, err)
	defer l.Close()
	conn, err := open(t, "http://"+l.Addr().String()+"/chat").transport.DialContext(t.Context(), "tcp", l.Addr().String())
	noError(t, err)
	defer conn.Close()
	noError(t, conn.SetWriteDeadline(time.Now().Add(200*time.Millisecond)))
	if n, _ := conn.Write(make([]byte, partSize)); n > 1<<20 { // with the peer's receive buffer
		t.Errorf("the kernel took %d bytes", n)
	}
}
