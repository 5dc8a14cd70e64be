package secrets

// Scrub removes every secret that the run has resolved from text, even if quoted or truncated (EX-41). External
// messages, such as a cloud API's errors, may echo their arguments.
func (s *Session) Scrub(text string) string { return s.scrubber.Scrub(text) }

// Holds reports whether text contains a whole secret that the run has resolved, and therefore must be sealed.
func (s *Session) Holds(text string) bool { return s.scrubber.Holds(text) }
