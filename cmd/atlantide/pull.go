package main

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/outfile"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/oci"
)

type pullCommand struct {
	*app

	registry registryFlags
	format   formatFlags
	output   string
	digest   string
	keyFile  string
}

const maxKeyFileBytes = 64 << 10

func newPull(a *app) *cobra.Command {
	c := &pullCommand{app: a}
	cmd := &cobra.Command{
		Use:   "pull [OPTIONS] URL",
		Short: "Download an artifact and its files from a registry, and verify them",
		Long: "Download an artifact from oci://HOST/NAME:TAG, or from oci://HOST/NAME by --digest, verify it, and write it.\n" +
			"The files that it reads are written beside it as FILE" + treeSuffix + ", where verify, plan and deploy find them.",
		Args: arguments(1, "URL"),

		DisableFlagsInUseLine: true,
		RunE:                  func(cmd *cobra.Command, args []string) error { return c.pull(cmd.Context(), args[0]) },
	}
	cmd.Flags().StringVarP(&c.output, "output", "o", defaultArtifact, "write to `FILE`")
	// An unset shell variable must not turn a check off.
	cmd.Flags().Var(nonEmptyValue{&c.digest}, "digest", "require the artifact with this `DIGEST`, as push prints it")
	cmd.Flags().Var(nonEmptyValue{&c.keyFile}, "key", "require a Cosign signature by one of the public keys in `FILE`")
	c.registry.register(cmd)
	c.format.registerJSON(cmd)
	return cmd
}

func (c *pullCommand) pull(ctx context.Context, url string) error {
	repository, err := c.registry.repository(url)
	if err != nil {
		return err
	}
	w, err := c.projects.open(ctx)
	if err != nil {
		return err
	}
	defer w.Close()
	file, err := w.artifactOutput(c.output, c.keyFile)
	if err != nil {
		return err
	}
	keys, err := c.keys(w)
	if err != nil {
		return err
	}
	pulled, err := repository.Pull(ctx, oci.PullOptions{Digest: c.digest, Keys: keys})
	if err != nil {
		return err
	}
	result := report.Transfer{Artifact: c.output, URL: repository.String(), Digest: pulled.Digest(), ManifestDigest: pulled.ManifestDigest, SignatureVerified: keys != nil}
	if result.Files, err = w.verifyPulled(ctx, pulled.Artifact); err != nil {
		return err
	}
	if len(pulled.Tree) > 0 { // first, so that the artifact is never there without its files
		result.Tree = c.output + treeSuffix
		if err := w.writeTree(result.Tree, pulled.Tree); err != nil {
			return err
		}
	}
	if err := file.Write(pulled.Data); err != nil {
		return err
	}
	if c.format.json {
		return result.PrintJSON(c.Out)
	}
	return result.Print(c.Out, "pulled", "from")
}

// keys returns the keys of --key, or nil without it.
func (c *pullCommand) keys(w *workspace) (*oci.Keys, error) {
	if c.keyFile == "" {
		return nil, nil
	}
	data, err := w.Read("the public key", c.keyFile, maxKeyFileBytes)
	if err != nil {
		return nil, err
	}
	keys, err := oci.ParseKeys(data)
	return keys, artifactError(c.keyFile, err)
}

// verifyPulled checks both layers and counts the files.
func (w *workspace) verifyPulled(ctx context.Context, a oci.Artifact) (files int, err error) {
	verified, err := w.engine.Verify(a.Data, engine.ArtifactOptions{})
	if err != nil {
		return 0, err
	}
	tree, err := w.engine.UnpackFiles(ctx, verified.Document, a.Tree)
	if err != nil || tree == nil {
		return 0, err
	}
	return len(tree.Files()), nil
}

func (w *workspace) writeTree(name string, archive []byte) error {
	file, err := outfile.New(w.Project, "the artifact's files", name)
	if err != nil {
		return err
	}
	if file.IsLink { // the user did not name this file, so the project's author may have placed the link
		return file.WriteError(errors.New("it is a link; remove it, or choose another name with -o"))
	}
	return file.Write(archive)
}
