package project

import "path/filepath"

// maxConfigBytes bounds the text of a config.
const maxConfigBytes = 4 << 20

// Config is the text of a config and the name under which errors show it.
type Config struct {
	Name string // as given, or relative to the working directory
	Text string
}

// Config reads the given config, relative to the working directory. If given is empty it reads the one
// in the project file, relative to the root (cli.md 6).
func (p *Project) Config(given string) (Config, error) {
	if given != "" {
		data, err := p.Read("the config", given, maxConfigBytes)
		return Config{Name: given, Text: string(data)}, err
	}
	configured, _ := p.settings.text("config")
	switch {
	case configured != "":
	case p.File == "":
		return Config{}, userErrorf("no config: name its file, or set 'config' in a project file, %s", FileName)
	default:
		return Config{}, userErrorf("no config: name its file, or set 'config' in %s", p.File)
	}
	path := p.fromRoot(configured)
	name := configured
	if !filepath.IsAbs(configured) {
		name = p.shown(path)
	}
	data, err := p.readInside("the config that "+p.File+" names,", path, name, maxConfigBytes)
	return Config{Name: name, Text: string(data)}, err
}
