// Package secretenv reads a secret from an environment variable NAME, or from the file that NAME_FILE
// names. Docker, Kubernetes and systemd supply secrets as such files.
package secretenv

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"unicode/utf8"
)

// Suffix follows the name of a secret's variable, to make that of its file.
const Suffix = "_FILE"

// maxSize is far more than any secret needs.
const maxSize = 64 << 10

// Get returns the value of a variable or, if that is empty, the secret in its file. It returns "" if
// neither is set.
func Get(getenv func(string) string, name string) (string, error) {
	value := getenv(name)
	if value != "" {
		return value, nil
	}
	return Or("", getenv, name)
}

// Or returns value or, if that is empty, the secret in the file of a variable. It serves flags that
// have already read the variable itself.
func Or(value string, getenv func(string) string, name string) (string, error) {
	path := getenv(name + Suffix)
	if value != "" || path == "" {
		return value, nil
	}
	secret, err := Read(path)
	if err != nil {
		return "", fmt.Errorf("%s: %w", name+Suffix, err)
	}
	return secret, nil
}

// Read returns the text of a file, without the byte order mark and the final line endings that editors
// add. An empty file is an error, because it would silently turn a protection off.
//
// Errors do not quote the path: somebody may have put the secret itself into the variable.
func Read(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", unreadable(err)
	}
	defer f.Close()
	content, err := io.ReadAll(io.LimitReader(f, maxSize+1))
	if err != nil {
		return "", unreadable(err)
	}
	secret := strings.TrimRight(strings.TrimPrefix(string(content), "\ufeff"), "\r\n")
	switch {
	case len(content) > maxSize:
		return "", fmt.Errorf("its file is larger than %d KiB: it must contain only the secret", maxSize>>10)
	case !utf8.ValidString(secret) || strings.ContainsRune(secret, 0):
		return "", errors.New("its file is not text: save the secret as UTF-8")
	case strings.TrimSpace(secret) == "":
		return "", errors.New("its file is empty: write the secret into it, or unset the variable")
	}
	return secret, nil
}

func unreadable(err error) error {
	pathError, ok := errors.AsType[*fs.PathError](err)
	if ok {
		err = pathError.Err
	}
	return fmt.Errorf("it must name a file that this user can read (%w). Its value is not shown, because it may be the secret itself", err)
}
