// Package logtext makes log entries safe to display. Each entry stays on one line and has its
// invisible characters escaped, whatever text from a config, provider or server it contains.
//
// It must not know what is logged.
package logtext

import (
	"go.uber.org/zap/buffer"
	"go.uber.org/zap/zapcore"

	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// JSON wraps a JSON encoder so that invisible characters are escaped. The decoded values do not change.
func JSON(e zapcore.Encoder) zapcore.Encoder { return encoder{Encoder: e} }

// Console wraps a console encoder, which writes the message as plain text and the fields as JSON.
func Console(e zapcore.Encoder) zapcore.Encoder { return encoder{Encoder: e, console: true} }

type encoder struct {
	zapcore.Encoder

	console bool
}

// Clone implements zapcore.Encoder.
func (e encoder) Clone() zapcore.Encoder {
	e.Encoder = e.Encoder.Clone()
	return e
}

// EncodeEntry implements zapcore.Encoder. A stack trace is trusted and keeps its line breaks.
func (e encoder) EncodeEntry(entry zapcore.Entry, fields []zapcore.Field) (*buffer.Buffer, error) {
	if e.console {
		entry.Message, entry.LoggerName = safetext.Line(entry.Message), safetext.Line(entry.LoggerName)
	}
	line, err := e.Encoder.EncodeEntry(entry, fields)
	if err != nil {
		return nil, err
	}
	if text := line.String(); safetext.JSON(text) != text {
		line.Reset()
		line.AppendString(safetext.JSON(text))
	}
	return line, nil
}
