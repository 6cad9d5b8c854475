package terminal

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"unicode/utf8"

	"github.com/urfave/cli/v2"
	"golang.org/x/term"
)

var errNotSure = errors.New("nothing was changed")

// Confirm asks the user a question. It returns errNotSure unless the answer is yes.
func Confirm(c *cli.Context, question string) error {
	fmt.Fprintf(c.App.ErrWriter, "%s Type yes: ", question)
	answer, err := bufio.NewReader(io.LimitReader(c.App.Reader, 100)).ReadString('\n')
	if err != nil || strings.TrimSpace(answer) != "yes" {
		return errNotSure
	}
	return nil
}

// Of returns r or w as a terminal, or nil if it is none.
func Of(rw any) *os.File {
	if f, ok := rw.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		return f
	}
	return nil
}

// maxPasswordLine limits the input. The node decides which passwords are valid.
const maxPasswordLine = 4096

// PasswordLine reads a password from a single line.
func PasswordLine(r io.Reader) (string, error) {
	b, err := io.ReadAll(io.LimitReader(r, maxPasswordLine+1))
	if err != nil {
		return "", fmt.Errorf("read the password: %w", err)
	}
	line, rest, _ := strings.Cut(string(b), "\n")
	line = strings.TrimPrefix(strings.TrimSuffix(line, "\r"), "\ufeff") // both are from editors on Windows
	switch {
	case line == "":
		return "", errors.New("standard input has no password: use --no-password for an account without one")
	case rest != "" || len(b) > maxPasswordLine:
		return "", errors.New("standard input has more than one line: write only the password")
	case !utf8.ValidString(line):
		return "", errors.New("the password on standard input is not UTF-8, so nobody could sign in with it: save the file with that encoding")
	}
	return line, nil
}

// AskPassword asks for a new password twice, without showing it.
func AskPassword(terminal *os.File, prompts io.Writer) (string, error) {
	first, err := readHidden(terminal, prompts, "New password: ")
	if err != nil {
		return "", err
	}
	if first == "" {
		return "", errors.New("the password is empty: use --no-password for an account without one")
	}
	again, err := readHidden(terminal, prompts, "Repeat password: ")
	switch {
	case err != nil:
		return "", err
	case first != again:
		return "", errors.New("the passwords do not match: nothing was changed")
	}
	return first, nil
}

// readHidden reads a line without showing it. If a signal ends the program meanwhile, the
// terminal shows input again.
func readHidden(terminal *os.File, prompts io.Writer, prompt string) (string, error) {
	fd := int(terminal.Fd())
	before, err := term.GetState(fd)
	if err != nil {
		return "", fmt.Errorf("ask for the password: %w", err)
	}
	release := onSignal(func() { _ = term.Restore(fd, before) })
	defer release()
	fmt.Fprint(prompts, prompt)
	b, err := term.ReadPassword(fd)
	fmt.Fprintln(prompts)
	if err != nil {
		return "", fmt.Errorf("read the password: %w", err)
	}
	return string(b), nil
}

// onSignal calls a function before a signal ends the program, until it is released.
func onSignal(do func()) (release func()) {
	signals := make(chan os.Signal, 1)
	over, ended := make(chan struct{}), make(chan struct{})
	signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	go func() {
		defer close(ended)
		select {
		case s := <-signals:
			do()
			signal.Reset(s)
			_ = syscall.Kill(os.Getpid(), s.(syscall.Signal))
		case <-over:
		}
	}()
	return func() {
		signal.Stop(signals)
		close(over)
		<-ended
	}
}
