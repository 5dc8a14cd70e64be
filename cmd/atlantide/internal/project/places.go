package project

// InEveryProfile returns the project without a profile and with each defined profile, reduced to the
// settings that locate state and secrets. The files of every profile need protection, not only the
// selected one's.
func (p *Project) InEveryProfile() []*Project {
	profiles, _ := p.whole.table("profile")
	base := p.whole.places()
	all := []*Project{p.with("", base)}
	for _, name := range profiles.tables() {
		over, _ := profiles.table(name)
		all = append(all, p.with(name, merge(base, over.places())))
	}
	return all
}

func (p *Project) with(profile string, settings section) *Project {
	other := *p
	other.Profile, other.settings = profile, settings
	return &other
}

// places keeps only the settings that locate files. Copying all settings for each profile could take
// quadratic memory.
func (s section) places() section {
	only := section{}
	for _, key := range []string{"state", "secrets_key", "secrets_store"} {
		if name, ok := s.text(key); ok {
			only[key] = name
		}
	}
	if table, ok := s.table("state"); ok {
		state := map[string]any{}
		if backend, ok := table.text("backend"); ok {
			state["backend"] = backend
		}
		only["state"] = state
	}
	return only
}
