package logtext_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"go.uber.org/zap/zaptest/observer"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/logtext"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

const hostile = "a\x1b[2J\r\nERROR forged\u202e\u2028\u009b\u200b\U000e0041b"

// An entry is one line of visible characters whatever is logged, and JSON decodes to the original.
func FuzzEntry(f *testing.F) {
	f.Add(hostile)
	f.Add("\xff\x7f\\u202e")
	config := zapcore.EncoderConfig{MessageKey: "message", NameKey: "logger", LevelKey: "level", EncodeLevel: zapcore.CapitalLevelEncoder}
	encoders := map[string]zapcore.Encoder{
		"json":    logtext.JSON(zapcore.NewJSONEncoder(config)),
		"console": logtext.Console(zapcore.NewConsoleEncoder(config)),
	}
	f.Fuzz(func(t *testing.T, text string) {
		for name, e := range encoders {
			var out strings.Builder
			log := zap.New(zapcore.NewCore(e, zapcore.AddSync(&out), zapcore.DebugLevel)).Named(text)
			log.With(zap.String("of", text)).Warn(text, zap.Error(errors.New(text)), zap.Strings("list", []string{text}),
				zap.Any("map", map[string]string{text: text}), zap.String("key"+text, "x"))
			line, ended := strings.CutSuffix(out.String(), "\n")
			if plain := strings.ReplaceAll(line, "\t", " "); !ended || !safetext.IsPrintable(plain) {
				t.Fatalf("%s: %q", name, out.String())
			}
			if name != "json" {
				continue
			}
			var entry struct{ Message, Of, Error string }
			if err := json.Unmarshal([]byte(line), &entry); err != nil {
				t.Fatalf("%q: %v", line, err)
			}
			if want := strings.ToValidUTF8(text, "\ufffd"); !invalid(text) && (entry.Message != want || entry.Of != want || entry.Error != want) {
				t.Fatalf("%q was logged as %+v", text, entry)
			}
		}
	})
}

func invalid(text string) bool { return strings.ToValidUTF8(text, "") != text }

// What a logger was given with With is not lost by the encoder's copy.
func TestCloneKeepsTheForm(t *testing.T) {
	core, seen := observer.New(zapcore.DebugLevel)
	zap.New(core).With(zap.String("a", "b")).Info(hostile)
	e := logtext.Console(zapcore.NewConsoleEncoder(zapcore.EncoderConfig{MessageKey: "message"})).Clone()
	line, err := e.EncodeEntry(seen.All()[0].Entry, seen.All()[0].Context)
	if err != nil {
		t.Fatal(err)
	}
	want := `a\x1b[2J\x0d\x0aERROR forged\u202e\u2028\u009b\u200b\U000e0041b` + "\t" + `{"a": "b"}` + "\n"
	if line.String() != want {
		t.Errorf("got %q, want %q", line.String(), want)
	}
}
