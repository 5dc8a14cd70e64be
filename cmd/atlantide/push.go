package main

import (
	"bytes"
	"context"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/oci"
)

type pushCommand struct {
	*app

	registry registryFlags
	format   formatFlags
}

func newPush(a *app) *cobra.Command {
	c := &pushCommand{app: a}
	cmd := &cobra.Command{
		Use:   "push [OPTIONS] ARTIFACT URL",
		Short: "Upload an artifact and the files that it reads to a registry",
		Long: "Verify an artifact and upload it to oci://HOST/NAME[:TAG], with the files that its resources read and no others.\n" +
			"The login is that of 'docker login'.",
		Args: arguments(2, "ARTIFACT", "URL"),

		DisableFlagsInUseLine: true,
		RunE:                  func(cmd *cobra.Command, args []string) error { return c.push(cmd.Context(), args[0], args[1]) },
	}
	c.registry.register(cmd)
	c.format.registerJSON(cmd)
	return cmd
}

func (c *pushCommand) push(ctx context.Context, name, url string) error {
	repository, err := c.registry.repository(url)
	if err != nil {
		return err
	}
	w, err := c.projects.open(ctx)
	if err != nil {
		return err
	}
	defer w.Close()
	data, err := w.readArtifact(name)
	if err != nil {
		return err
	}
	verified, err := w.engine.Verify(data, engine.ArtifactOptions{})
	if err != nil {
		return artifactError(name, err)
	}
	archive, files, err := w.packFiles(ctx, name, verified.Document)
	if err != nil {
		return err
	}
	artifact := oci.Artifact{Data: data, Tree: archive}
	manifest, err := repository.Push(ctx, artifact)
	if err != nil {
		return err
	}
	result := report.Transfer{Artifact: name, URL: repository.String(), Digest: artifact.Digest(), ManifestDigest: manifest, Files: files}
	if c.format.json {
		return result.PrintJSON(c.Out)
	}
	return result.Print(c.Out, "pushed", "to")
}

// packFiles returns the archive of an artifact's files, or nil if it reads none. A pulled archive is passed on
// unchanged, which keeps the manifest digest.
func (w *workspace) packFiles(ctx context.Context, artifact string, doc *ir.Document) (archive []byte, files int, err error) {
	tree, archive, err := w.pulledFiles(ctx, artifact, doc)
	if err != nil {
		return nil, 0, err
	}
	if tree != nil {
		return archive, len(tree.Files()), nil
	}
	if tree, err = w.engine.SelectFiles(ctx, doc, w.tree); err != nil || tree == nil {
		return nil, 0, err
	}
	if err := w.refusePrivateFiles(tree.Files()); err != nil {
		return nil, 0, err
	}
	var packed bytes.Buffer
	err = tree.Write(&packed)
	return packed.Bytes(), len(tree.Files()), err
}
