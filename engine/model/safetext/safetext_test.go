package safetext_test

import (
	"encoding/json"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"

	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

func TestForms(t *testing.T) {
	for _, c := range []struct{ reason, text, name, line string }{
		{"ASCII is as it is", `a b~'"%s`, `a b~'"%s`, `a b~'"%s`},
		{"letters of all scripts, marks and symbols are", "é日本e\u0301 😀 → “x” ⠁", "é日本e\u0301 😀 → “x” ⠁", "é日本e\u0301 😀 → “x” ⠁"},
		{"a command to a terminal", "\x1b[2J\x7f\x00", `\x1b[2J\x7f\x00`, `\x1b[2J\x7f\x00`},
		{"one of the upper controls", "\u009b2J\u0085", `\u009b2J\u0085`, `\u009b2J\u0085`},
		{"another line", "a\r\nb\u2028c\u2029", `a\x0d\x0ab\u2028c\u2029`, `a\x0d\x0ab\u2028c\u2029`},
		{"another order", "\u202aa\u202e\u2066\u2069\u200e\u200f\u061c", `\u202aa\u202e\u2066\u2069\u200e\u200f\u061c`, `\u202aa\u202e\u2066\u2069\u200e\u200f\u061c`},
		{"no width", "a\u200bb\u200c\u200d\u2060\ufeff\u00ad", `a\u200bb\u200c\u200d\u2060\ufeff\u00ad`, `a\u200bb\u200c\u200d\u2060\ufeff\u00ad`},
		{"tags, and selectors that carry text", "a\U000e0041\U000e0101\ufe0f", `a\U000e0041\U000e0101\ufe0f`, `a\U000e0041\U000e0101\ufe0f`},
		{"letters and symbols that are blank", "\u3164\u115f\u2800\uffa0\u034f\U0001d159", `\u3164\u115f\u2800\uffa0\u034f\U0001d159`, `\u3164\u115f\u2800\uffa0\u034f\U0001d159`},
		{"other spaces", "a\u00a0b\u3000\u2003", `a\u00a0b\u3000\u2003`, `a\u00a0b\u3000\u2003`},
		{"not UTF-8, a lone surrogate as well", "\xff\xed\xa0\x80", `\xff\xed\xa0\x80`, `\xff\xed\xa0\x80`},
		{"a byte and the control of its number", "\x9b\u009b", `\x9b\u009b`, `\x9b\u009b`},
		{"a replacement character is one", "\ufffd", "\ufffd", "\ufffd"},
		{"what is no character, or nobody's", "\ue000\uffff\U0010ffff", `\ue000\uffff\U0010ffff`, `\ue000\uffff\U0010ffff`},
		{"backslashes of a path or a pattern", `C:\new\d+\\x`, `C:\new\d+\\x`, `C:\new\d+\\x`},
		{"what is no escape of ours", `\u00e9\x41\n\u202E\x1`, `\u00e9\x41\n\u202E\x1`, `\u00e9\x41\n\u202E\x1`},
		{"numbers of no character", `\U1b000e00 \Uffffffff \ud800`, `\U1b000e00 \Uffffffff \ud800`, `\U1b000e00 \Uffffffff \ud800`},
		{"what reads like an escape", `\u202e \\x1b`, `\\u202e \\\\x1b`, `\u202e \\x1b`},
		{"backslashes before an escape", "\\\u202e", `\\\u202e`, `\\u202e`},
	} {
		if got := safetext.Name(c.text); got != c.name {
			t.Errorf("%s: the name is %q, want %q", c.reason, got, c.name)
		}
		if got := safetext.Line(c.text); got != c.line {
			t.Errorf("%s: the line is %q, want %q", c.reason, got, c.line)
		}
	}
	if got, want := safetext.Lines("a\r\n\tb\n"), "a\\x0d\n\\x09b\n"; got != want {
		t.Errorf("lines are %q, want %q", got, want)
	}
}

// everything draws texts that are rich in what has to be escaped and in what looks so.
func everything() *rapid.Generator[string] {
	parts := rapid.SampledFrom([]string{
		`\`, `\\`, "x", "1b", "u", "202e", "U", "000e0041", "\x1b", "\u202e", "\U000e0041", "\n", "\t", "\xff", "\x9b", "\u009b",
		"é", "😀", "\ufffd", "\u3164", "\u200b", " ", "a", `\x1b`, `\u202e`, `"`, "'",
	})
	return rapid.OneOf(rapid.Map(rapid.SliceOfN(parts, 0, 12), func(s []string) string { return strings.Join(s, "") }), rapid.String(),
		rapid.Map(rapid.SliceOfN(rapid.Byte(), 0, 12), func(b []byte) string { return string(b) }))
}

// unsafe is the list of the requirement, written down apart from the code.
func unsafe(r rune) bool {
	for _, span := range [][2]rune{
		{0, 0x1f}, {0x7f, 0x9f}, {0xad, 0xad}, {0x61c, 0x61c}, {0x200b, 0x200f}, {0x2028, 0x202e}, {0x2060, 0x206f}, {0xfeff, 0xfeff},
		{0xfff9, 0xfffb}, {0xd800, 0xdfff}, {0xe0000, 0xe0fff}, {0xfe00, 0xfe0f}, {0x180b, 0x180f}, {0x3164, 0x3164}, {0xffa0, 0xffa0}, {0x115f, 0x1160},
	} {
		if span[0] <= r && r <= span[1] {
			return true
		}
	}
	return false
}

// original reads a Name back, which no other text may have.
func original(name string) string {
	var b strings.Builder
	for at := 0; at < len(name); {
		slashes := len(name[at:]) - len(strings.TrimLeft(name[at:], `\`))
		if slashes == 0 {
			b.WriteByte(name[at])
			at++
			continue
		}
		at += slashes
		size := 0
		if at < len(name) {
			size = map[byte]int{'x': 2, 'u': 4, 'U': 8}[name[at]]
		}
		text, is := "", false
		if size > 0 && len(name) > at+size && strings.ToLower(name[at+1:at+1+size]) == name[at+1:at+1+size] {
			if value, err := strconv.ParseUint(name[at+1:at+1+size], 16, 32); err == nil {
				text = string(rune(value))
				if size == 2 {
					text = string([]byte{byte(value)})
				}
				is = !safetext.IsPrintable(text)
			}
		}
		if !is {
			b.WriteString(strings.Repeat(`\`, slashes))
			continue
		}
		b.WriteString(strings.Repeat(`\`, slashes/2))
		if slashes%2 == 1 {
			b.WriteString(text)
			at += 1 + size
		}
	}
	return b.String()
}

// The laws: nothing hidden is left, a name can be read back, and a form passes through
// those of messages unchanged.
func checkForms(t interface{ Fatalf(string, ...any) }, text string) {
	name, line, lines := safetext.Name(text), safetext.Line(text), safetext.Lines(text)
	for _, form := range []string{name, line, lines} {
		if !utf8.ValidString(form) || strings.ContainsFunc(strings.ReplaceAll(form, "\n", ""), unsafe) {
			t.Fatalf("%q became %q", text, form)
		}
	}
	if strings.Contains(name+line, "\n") || !safetext.IsPrintable(name) || !safetext.IsPrintable(line) {
		t.Fatalf("%q is not on one line: %q, %q", text, name, line)
	}
	if got := original(name); got != text {
		t.Fatalf("%q became %q, which reads as %q", text, name, got)
	}
	if safetext.Line(name) != name || safetext.Line(line) != line || safetext.Lines(lines) != lines {
		t.Fatalf("%q is escaped twice: %q, %q, %q", text, name, line, lines)
	}
	if safetext.IsPrintable(text) != (line == text) {
		t.Fatalf("%q is said to be seen, and becomes %q", text, line)
	}
}

func checkCuts(t interface{ Fatalf(string, ...any) }, text string, limit int) {
	name := safetext.Name(text)
	clipped := safetext.Clip(name, limit)
	kept := strings.TrimSuffix(clipped, "…")
	switch {
	case utf8.RuneCountInString(clipped) > limit:
		t.Fatalf("%q has more than %d characters", clipped, limit)
	case clipped != name && (clipped == kept || !strings.HasPrefix(name, kept)):
		t.Fatalf("%q of %q", clipped, name)
	case clipped == name:
		return
	}
	if end := safetext.Boundary(name, len(kept)); end != len(kept) {
		t.Fatalf("%q of %q is cut inside of an escape", clipped, name)
	}
	if short := safetext.Short(text, limit); utf8.RuneCountInString(short) > limit || !safetext.IsPrintable(short) {
		t.Fatalf("%q in short is %q", text, short)
	}
}

// checkJSON holds that an encoder's text keeps its meaning and shows all of it.
func checkJSON(t interface{ Fatalf(string, ...any) }, text string) {
	encoded, err := json.MarshalIndent(map[string]string{text: text}, "", "  ")
	if err != nil {
		t.Fatalf("%v", err)
	}
	safe := safetext.JSON(encoded)
	var was, is map[string]string
	if err := json.Unmarshal(safe, &is); err != nil {
		t.Fatalf("%q: %v", safe, err)
	}
	if err := json.Unmarshal(encoded, &was); err != nil || len(was) != len(is) {
		t.Fatalf("%q became %q", encoded, safe)
	}
	for key, value := range was {
		if is[key] != value {
			t.Fatalf("%q became %q", encoded, safe)
		}
	}
	if strings.ContainsFunc(strings.ReplaceAll(string(safe), "\n", ""), unsafe) || !utf8.Valid(safe) {
		t.Fatalf("%q", safe)
	}
}

func TestLaws(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := everything().Draw(t, "text")
		checkForms(t, text)
		checkJSON(t, text)
		checkCuts(t, text, rapid.IntRange(1, 20).Draw(t, "limit"))
	})
}

// Every character by itself, so that no table leaves one out.
func TestEveryCharacter(t *testing.T) {
	for r := rune(0); r <= utf8.MaxRune; r++ {
		if unsafe(r) && safetext.IsPrintable(string(r)) && utf8.ValidRune(r) {
			t.Errorf("%U comes through", r)
		}
	}
}

func TestJSONText(t *testing.T) {
	for _, c := range []struct{ reason, text, want string }{
		{"nothing to do", "{\n\t\"é\": \"\\u001b\"\n}", "{\n\t\"é\": \"\\u001b\"\n}"},
		{"what JSON lets through", "\"\x7f\u009b\u202e\u200b\U000e0041\"", `"\u007f\u009b\u202e\u200b\udb40\udc41"`},
		{"not UTF-8", "\"a\xffb\"", `"a\ufffdb"`},
	} {
		if got := safetext.JSON(c.text); got != c.want {
			t.Errorf("%s: got %q, want %q", c.reason, got, c.want)
		}
	}
}

func TestShort(t *testing.T) {
	for _, c := range []struct {
		reason, text string
		limit        int
		want         string
	}{
		{"it fits", "abcd", 4, "abcd"},
		{"it is cut", "abcde", 4, "abc…"},
		{"characters count, not bytes", "éééé", 4, "éééé"},
		{"an escape is not cut in two", "ab\u202ecd", 6, "ab…"},
		{"nothing fits", "\u202e\u202e", 4, "…"},
	} {
		if got := safetext.Short(c.text, c.limit); got != c.want {
			t.Errorf("%s: got %q, want %q", c.reason, got, c.want)
		}
	}
}

func FuzzForms(f *testing.F) {
	f.Add("plain", uint8(10))
	f.Add("\\u202e\\\u202e\xff\\x1b\n\U000e0041", uint8(7))
	f.Fuzz(func(t *testing.T, text string, limit uint8) {
		checkForms(t, text)
		checkJSON(t, text)
		checkCuts(t, text, 1+int(limit))
	})
}

func BenchmarkName(b *testing.B) {
	for name, text := range map[string]string{"plain": "production:aws.S3Bucket:assets-of-the-shop", "hostile": "production:\u202e:\x1b[2J"} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				safetext.Name(text)
			}
		})
	}
}
