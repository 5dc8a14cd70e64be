package ir

import "encoding/json"

// Memory weights of decoded values. One unit is the simplest value, including garbage from decoding.
const (
	unitBytes     = 130
	textUnit      = 32 // string bytes per unit
	objectWeight  = 2  // a non-empty object, with room for eight members
	membersInside = 8
	memberWeight  = 2 // each further member, excluding its value
)

// ArtifactMemory estimates how many bytes ReadArtifact needs to decode a file, without decoding it. It returns 0 for a
// file that ReadArtifact rejects before decoding.
func ArtifactMemory(data []byte) int64 {
	var w sizeEstimator
	if !json.Valid(data) || w.scan(data) != nil {
		return 0
	}
	return int64(w.total) * unitBytes
}

// checkDecodedSize rejects JSON that nests too deeply or would take too much memory once decoded. data must be valid JSON. It does
// not allocate.
func checkDecodedSize(data []byte) error {
	var w sizeEstimator
	return w.scan(data)
}

func (s *sizeEstimator) scan(data []byte) error {
	for i := 0; i < len(data); i++ {
		switch c := data[i]; c {
		case ' ', '\t', '\r', '\n', ',':
			continue
		case '"':
			end := stringEnd(data, i)
			s.add(1 + (end-i)/textUnit)
			i = end // if this is a key, member refunds one unit at the colon
		case ':':
			s.member()
		case '[', '{':
			s.add(1)
			s.open()
		case ']', '}':
			s.depth--
		default:
			i = scalarEnd(data, i)
			s.add(1)
		}
		if s.tooDeep {
			return malformed("the artifact is nested deeper than %d levels", maxArtifactDepth)
		}
		if s.total > maxArtifactValues {
			return malformed("the artifact holds more than %d values, long texts and large objects counted as several; split the config", maxArtifactValues)
		}
	}
	return nil
}

// sizeEstimator sums the weights of values.
type sizeEstimator struct {
	total   int
	depth   int
	tooDeep bool
	members [maxArtifactDepth + 1]int // member counts of the open containers
}

// add adds the weight of a value at the current depth.
func (s *sizeEstimator) add(n int) {
	s.total += n
	s.tooDeep = s.tooDeep || s.depth > maxArtifactDepth
}

func (s *sizeEstimator) open() {
	if s.tooDeep {
		return
	}
	s.members[s.depth] = 0
	s.depth++
}

// member accounts for an object member, after its key.
func (s *sizeEstimator) member() {
	s.total--
	n := &s.members[s.depth-1]
	switch *n++; {
	case *n == 1:
		s.total += objectWeight
	case *n > membersInside:
		s.total += memberWeight
	}
}

// stringEnd returns the index of the closing quote of the string that starts at i.
func stringEnd(data []byte, i int) int {
	for i++; i < len(data) && data[i] != '"'; i++ {
		if data[i] == '\\' {
			i++
		}
	}
	return i
}

// scalarEnd returns the index of the last byte of the number or literal that starts at i.
func scalarEnd(data []byte, i int) int {
	for i+1 < len(data) {
		switch data[i+1] {
		case ' ', '\t', '\r', '\n', ',', ']', '}':
			return i
		}
		i++
	}
	return i
}
