package terminal

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// Console is the standard streams of a command.
type Console struct {
	In       io.Reader
	Out, Err Screen
}

// NewConsole inspects the streams and the environment once.
func NewConsole(stdin io.Reader, stdout, stderr io.Writer) *Console {
	return &Console{In: stdin, Out: NewScreen(stdout, os.Getenv), Err: NewScreen(stderr, os.Getenv)}
}

// Messages returns the stream for banners and warnings. With JSON output that is stderr, because
// stdout holds only the document (cli.md 8).
func (con *Console) Messages(asJSON bool) Screen {
	if asJSON {
		return con.Err
	}
	return con.Out
}

// Interactive reports whether standard input is a terminal.
func (con *Console) Interactive() bool { return term.IsTerminal(con.inputFD()) }

// inputFD returns the file descriptor of standard input, or -1 if it is not a file.
func (con *Console) inputFD() int {
	if file, ok := con.In.(*os.File); ok {
		return int(file.Fd())
	}
	return -1
}

var errDeclined = errors.New("not confirmed; nothing was done")

// Confirm asks a question and returns an error unless the answer is yes. It returns early if ctx is cancelled.
func (con *Console) Confirm(ctx context.Context, question string) error {
	fmt.Fprintf(con.Err, "%s [y/N]: ", safetext.Line(question))
	answers := make(chan string, 1)
	go func() {
		const longest = 64
		line, _ := bufio.NewReader(io.LimitReader(con.In, longest)).ReadString('\n')
		answers <- line
	}()
	select {
	case <-ctx.Done():
		fmt.Fprintln(con.Err)
		return context.Cause(ctx)
	case line := <-answers:
		switch strings.ToLower(strings.TrimSpace(line)) {
		case "y", "yes":
			return nil
		}
		if !strings.HasSuffix(line, "\n") {
			fmt.Fprintln(con.Err)
		}
		return errDeclined
	}
}

// AskSecret prompts for a value without echo. It restores the terminal if ctx is cancelled. The
// console must be Interactive.
func (con *Console) AskSecret(ctx context.Context, name string) (string, error) {
	fd := con.inputFD()
	before, err := term.GetState(fd)
	if err != nil {
		return "", fmt.Errorf("cannot ask on the terminal: %w", err)
	}
	fmt.Fprintf(con.Err, "value of %s: ", safetext.Name(name))
	defer fmt.Fprintln(con.Err)
	type answer struct {
		text []byte
		err  error
	}
	typed := make(chan answer, 1)
	go func() {
		text, err := term.ReadPassword(fd)
		typed <- answer{text, err}
	}()
	select {
	case <-ctx.Done():
		return "", errors.Join(context.Cause(ctx), term.Restore(fd, before))
	case a := <-typed:
		if a.err != nil && !errors.Is(a.err, io.EOF) {
			return "", fmt.Errorf("cannot read the value from the terminal: %w", a.err)
		}
		return string(a.text), nil
	}
}
