package devenv

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// SourceController is Flux's real source-controller, working on a control plane.
type SourceController struct {
	URL     string // from which it serves archives
	process *process
}

// StartSourceController installs Flux's CRDs and starts the program that `make flux` built, for one namespace.
func (c *ControlPlane) StartSourceController(ctx context.Context, namespace string) (*SourceController, error) {
	root, err := RepositoryRoot()
	if err != nil {
		return nil, err
	}
	if err := c.InstallFluxCRDs(ctx); err != nil {
		return nil, err
	}
	port, err := freePort()
	if err != nil {
		return nil, err
	}
	storage, err := os.MkdirTemp(c.dir, "source-controller-")
	if err != nil {
		return nil, err
	}
	log, err := os.Create(storage + ".log")
	if err != nil {
		return nil, err
	}
	defer log.Close()
	address := "127.0.0.1:" + strconv.Itoa(port)
	cmd := exec.Command(filepath.Join(root, ".cache", "flux", "source-controller"), "--watch-all-namespaces=false",
		"--storage-path="+storage, "--storage-addr="+address, "--storage-adv-addr="+address, "--metrics-addr=0", "--health-addr=0")
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), "KUBECONFIG="+c.KubeconfigFile, "RUNTIME_NAMESPACE="+namespace), log, log
	s := &SourceController{URL: "http://" + address}
	if s.process, err = startProcess(cmd, syscall.SIGKILL); err != nil {
		return nil, fmt.Errorf("start source-controller, which `make flux` builds: %w", err)
	}
	if err := s.awaitListening(ctx, address); err != nil {
		return nil, errors.Join(fmt.Errorf("source-controller: %w\n%s", err, tail(log.Name())), s.Stop())
	}
	return s, nil
}

func (s *SourceController) awaitListening(ctx context.Context, address string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return poll(ctx, s.process, func(context.Context) error {
		connection, err := net.Dial("tcp", address)
		if err != nil {
			return err
		}
		return connection.Close()
	})
}

// Stop ends the program. Its files are removed with the control plane's.
func (s *SourceController) Stop() error {
	return s.process.stop(5*time.Second, syscall.SIGTERM, syscall.SIGKILL)
}

// InstallFluxCRDs installs the CRDs of the source-controller module that hack/flux pins. It builds nothing.
func (c *ControlPlane) InstallFluxCRDs(ctx context.Context) error {
	root, err := RepositoryRoot()
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, "go", "mod", "download", "-json", "github.com/fluxcd/source-controller")
	cmd.Dir, cmd.Stderr = filepath.Join(root, "hack", "flux"), os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("download source-controller's module: %w\n%s", err, out)
	}
	var module struct{ Dir string }
	if err := json.Unmarshal(out, &module); err != nil {
		return err
	}
	_, err = envtest.InstallCRDs(c.RESTConfig, envtest.CRDInstallOptions{
		Paths: []string{filepath.Join(module.Dir, "config", "crd", "bases")}, ErrorIfPathMissing: true, MaxTime: time.Minute,
	})
	return err
}
