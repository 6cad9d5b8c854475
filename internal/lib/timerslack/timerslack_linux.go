package timerslack

import "syscall"

const slackNanoseconds = 1_000_000

// marker is set in the second start, whether or not the kernel has kept the slack.
const marker = "_KLATCH_SLACKENED"

// The runtime runs init on the main thread, so prctl and execve apply to the same one.
func init() {
	if _, again := syscall.Getenv(marker); again {
		_ = syscall.Unsetenv(marker)
		return
	}
	args := arguments()
	if len(args) < 2 || args[1] != "serve" {
		return
	}
	self := make([]byte, syscall.PathMax)
	n, err := syscall.Readlink("/proc/self/exe", self) // executing the link would name the process exe
	if err != nil {
		return
	}
	_, _, errno := syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_TIMERSLACK, slackNanoseconds, 0)
	if errno != 0 {
		return
	}
	_ = syscall.Exec(string(self[:n]), args, append(syscall.Environ(), marker+"=1"))
}

// arguments returns os.Args, or nil if it cannot read them all.
func arguments() []string {
	fd, err := syscall.Open("/proc/self/cmdline", syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	defer syscall.Close(fd)
	var args []string
	var arg []byte
	buffer := make([]byte, 4096)
	for {
		n, err := syscall.Read(fd, buffer)
		if err != nil {
			return nil
		}
		if n == 0 {
			return args
		}
		for _, b := range buffer[:n] {
			if b != 0 {
				arg = append(arg, b)
				continue
			}
			args = append(args, string(arg))
			arg = arg[:0]
		}
	}
}
