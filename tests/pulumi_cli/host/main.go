// A Pulumi language host for Python, because the official one is in no package registry.
//
// Pulumi's toolchain package creates and fills the virtual environment, and Pulumi's executor script runs
// the program. Unlike the official host, this one supports only pip, and requests no provider plugins.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"time"

	"github.com/pulumi/pulumi/sdk/v3/go/common/util/rpcutil"
	rpc "github.com/pulumi/pulumi/sdk/v3/proto/go"
	"github.com/pulumi/pulumi/sdk/v3/python/toolchain"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/emptypb"
)

// The exit code of a program that has already reported its error.
const exitErrorReported = 32

type host struct {
	rpc.UnimplementedLanguageRuntimeServer
	engine   string
	executor string
}

func pip(program *rpc.ProgramInfo) (toolchain.Toolchain, error) {
	options := program.Options.GetFields()
	if name := options["toolchain"].GetStringValue(); name != "" && name != "pip" {
		return nil, fmt.Errorf("the tests' language host supports only pip, not %s", name)
	}
	return toolchain.ResolveToolchain(toolchain.PythonOptions{
		Toolchain:  toolchain.Pip,
		Root:       program.RootDirectory,
		ProgramDir: program.ProgramDirectory,
		Virtualenv: options["virtualenv"].GetStringValue(),
	})
}

func (host) GetPluginInfo(context.Context, *emptypb.Empty) (*rpc.PluginInfo, error) {
	return &rpc.PluginInfo{}, nil
}

// GetRequiredPackages precedes each preview and update, and creates a missing environment.
func (host) GetRequiredPackages(
	ctx context.Context, request *rpc.GetRequiredPackagesRequest,
) (*rpc.GetRequiredPackagesResponse, error) {
	python, err := pip(request.Info)
	if err != nil {
		return nil, err
	}
	err = python.EnsureVenv(ctx, request.Info.ProgramDirectory, false, false, os.Stdout, os.Stderr)
	if err != nil {
		return nil, err
	}
	return &rpc.GetRequiredPackagesResponse{}, python.ValidateVenv(ctx)
}

// InstallDependencies serves `pulumi install`.
func (host) InstallDependencies(
	request *rpc.InstallDependenciesRequest, stream rpc.LanguageRuntime_InstallDependenciesServer,
) error {
	python, err := pip(request.Info)
	if err != nil {
		return err
	}
	output, stdout, stderr, err := rpcutil.MakeInstallDependenciesStreams(stream, request.IsTerminal)
	if err != nil {
		return err
	}
	defer output.Close()
	return python.InstallDependencies(stream.Context(), request.Info.ProgramDirectory, false, true, stdout, stderr)
}

func (h host) Run(ctx context.Context, request *rpc.RunRequest) (*rpc.RunResponse, error) {
	python, err := pip(request.Info)
	if err != nil {
		return nil, err
	}
	program, err := python.Command(ctx, h.executor,
		"--engine", h.engine,
		"--monitor", request.MonitorAddress,
		"--organization", request.Organization,
		"--project", request.Project,
		"--stack", request.Stack,
		"--root_directory", request.Info.RootDirectory,
		"--pwd", request.Pwd,
		"--dry_run", fmt.Sprint(request.DryRun),
		"--parallel", fmt.Sprint(request.Parallel),
		request.Info.EntryPoint,
	)
	if err != nil {
		return nil, err
	}
	setJSON(program, "PULUMI_CONFIG", request.Config)
	setJSON(program, "PULUMI_CONFIG_SECRET_KEYS", request.ConfigSecretKeys)
	program.Stdout, program.Stderr = os.Stdout, os.Stderr
	// The CLI cancels the call when a resource fails.
	program.Cancel = func() error { return program.Process.Signal(os.Interrupt) }

	var failure *exec.ExitError
	if err := program.Run(); !errors.As(err, &failure) {
		return &rpc.RunResponse{}, err
	}
	if failure.ExitCode() == exitErrorReported {
		return &rpc.RunResponse{Bail: true}, nil
	}
	return &rpc.RunResponse{Error: fmt.Sprint("program exited with non-zero exit code: ", failure.ExitCode())}, nil
}

func setJSON[T map[string]string | []string](program *exec.Cmd, variable string, value T) {
	if len(value) > 0 {
		text, _ := json.Marshal(value) // Strings always encode.
		program.Env = append(program.Environ(), variable+"="+string(text))
	}
}

func main() {
	cli := os.Getppid()
	self, err := os.Executable()
	if err != nil {
		log.Fatal(err)
	}
	server, err := rpcutil.ServeWithOptions(rpcutil.ServeOptions{Init: func(server *grpc.Server) error {
		rpc.RegisterLanguageRuntimeServer(server, host{engine: os.Args[len(os.Args)-1], executor: self + "-exec"})
		return nil
	}})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(server.Port)
	// The CLI ends this process with SIGINT, unless a test has killed the CLI.
	for os.Getppid() == cli {
		time.Sleep(time.Second)
	}
}
