// Package legacy detects, reads, locks and drops the SQL tables of releases 0.3 and 0.4 of Atlantide for Python (ST-3,
// ST-23). The stores supply the connection and do the rest of the conversion.
//
// It must never write a row or an output: a store is converted before its first write.
package legacy

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/google/uuid"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Conn runs statements within the caller's transaction.
type Conn interface {
	// Query calls each for every row of the result.
	Query(ctx context.Context, query string, each func(scan func(...any) error) error, args ...any) error
	Exec(ctx context.Context, query string, args ...any) (affected int64, err error)
}

// Schema accesses the legacy schema in one SQL dialect.
type Schema struct {
	// Columns is the query for the names of the columns of table nodes.
	Columns string
	// Now returns an SQL expression for the current Unix time in seconds.
	Now func() string
	// Margin is how many seconds after its expiry a lock still cannot be taken over.
	Margin float64
	// Imported converts the digests and sealed values of release 0.3. If it is nil, they are left unchanged.
	Imported func(ctx context.Context, s *state.Snapshot) error
}

// legacyColumn identifies the legacy schema. The other two columns are missing in release 0.3.
const (
	legacyColumn   = "outputs_json"
	refsColumn     = "ref_digests_json"
	orderingColumn = "depends_on_json"
)

// Present reports whether the database has the legacy schema.
func (sc Schema) Present(ctx context.Context, c Conn) (bool, error) {
	columns, err := sc.columns(ctx, c)
	return slices.Contains(columns, legacyColumn), err
}

func (sc Schema) columns(ctx context.Context, c Conn) (names []string, err error) {
	err = c.Query(ctx, sc.Columns, func(scan func(...any) error) error {
		var name string
		err := scan(&name)
		names = append(names, name)
		return err
	})
	return names, err
}

// Serial reads the content version; 0 where none was written.
func (sc Schema) Serial(ctx context.Context, c Conn) (serial int64, err error) {
	text, err := sc.meta(ctx, c, "serial")
	if err != nil || text == "" {
		return 0, err
	}
	return count(text)
}

func (sc Schema) meta(ctx context.Context, c Conn, key string) (value string, err error) {
	err = c.Query(ctx, "select value from meta where key = $1", func(scan func(...any) error) error { return scan(&value) }, key)
	return value, err
}

func count(text string) (int64, error) {
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n < 0 {
		return 0, unreadable("a counter", errors.New("it is no number"))
	}
	return n, nil
}

// Load reads the whole state as the content of partition, without modifying the database. Columns missing in release
// 0.3 are read as empty.
func (sc Schema) Load(ctx context.Context, c Conn, partition string) (*state.Snapshot, error) {
	columns, err := sc.columns(ctx, c)
	if err != nil {
		return nil, err
	}
	s := state.NewSnapshot()
	if s.Serial, err = sc.Serial(ctx, c); err != nil {
		return nil, err
	}
	if err := sc.loadOutputs(ctx, c, s); err != nil {
		return nil, err
	}
	namespace, err := uuid.Parse(partition)
	if err != nil {
		return nil, err
	}
	older := func(column, empty string) string {
		if slices.Contains(columns, column) {
			return "cast(" + column + " as text)"
		}
		return "'" + empty + "'"
	}
	query := `select id, type, provider, provider_version, input_hash, prevent_destroy, status, cast(outputs_json as text),
		cast(properties_json as text), cast(deps_json as text), cast(secret_digests_json as text), ` +
		older(refsColumn, "{}") + ", " + older(orderingColumn, "[]") + " from nodes"
	err = c.Query(ctx, query, func(scan func(...any) error) error {
		row, err := scanRow(scan)
		if err != nil {
			return err
		}
		// Deterministic, so that every read and the conversion agree.
		row.RowUID = uuid.NewSHA1(namespace, []byte(row.ID)).String()
		s.AddRecorded(row)
		return nil
	})
	if err == nil && sc.Imported != nil && !slices.Contains(columns, refsColumn) {
		err = sc.Imported(ctx, s)
	}
	return s, err
}

func (sc Schema) loadOutputs(ctx context.Context, c Conn, s *state.Snapshot) error {
	text, err := sc.meta(ctx, c, "outputs")
	if err != nil || text == "" {
		return err
	}
	value, err := model.DecodeJSON([]byte(text))
	if err != nil {
		return unreadable("the outputs", err)
	}
	outputs, ok := value.(map[string]any)
	if !ok {
		return unreadable("the outputs", errors.New("they are no object"))
	}
	for key, v := range outputs {
		s.Outputs[key] = state.Output{Value: v}
	}
	return nil
}

// scanRow decodes a row through state.RowFromDocument, as other readers do.
func scanRow(scan func(...any) error) (*state.Row, error) {
	names := []string{"outputs", "properties", "dependencies", "secret_digests", "ref_digests", "depends_on"}
	documents := make([]string, len(names))
	var id, kind, provider, version, hash, status string
	var guarded bool
	into := []any{&id, &kind, &provider, &version, &hash, &guarded, &status}
	for i := range documents {
		into = append(into, &documents[i])
	}
	if err := scan(into...); err != nil {
		return nil, err
	}
	doc := map[string]any{"id": id, "type": kind, "provider": provider, "provider_version": version, "input_hash": hash,
		"prevent_destroy": guarded, "status": status}
	for i, name := range names {
		value, err := model.DecodeJSON([]byte(documents[i]))
		if err != nil {
			return nil, unreadable(fmt.Sprintf("node %+.80q", id), err)
		}
		doc[name] = value
	}
	return state.RowFromDocument(doc)
}

// Drop drops the legacy tables. The caller must have read their content.
func (sc Schema) Drop(ctx context.Context, c Conn) error {
	for _, table := range []string{"nodes", "meta", "locks"} {
		if _, err := c.Exec(ctx, "drop table "+table); err != nil {
			return err
		}
	}
	return nil
}

func unreadable(what string, err error) error {
	return model.Errorf(model.StateError, model.ClassUnknown, "the record of %s cannot be read (%w): restore it from a backup", what, err)
}
