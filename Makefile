# Each target sets up what it needs and may be repeated or interrupted at any moment.
SHELL := /bin/bash
.SHELLFLAGS := -o pipefail -c
.PHONY: image test-image test-image-disk test-image-swarm test-image-build test-image-worker test-image-boots test-image-mesh test-image-mesh-stack test-image-storage test-image-one-node test-image-restore test-image-observability bench-image up down soak test test-all test-unit test-lab test-pulumi test-package engines lint format bench lock docs reference venv system help
.DEFAULT_GOAL := help
# Containers often set this, which makes every Python process recompile all its modules.
unexport PYTHONDONTWRITEBYTECODE
python := .venv/bin/python

help:            ## list the targets
	@sed -n 's/^\([a-z-]*\):[^#]*## \(.*\)/make \1	\2/p' $(MAKEFILE_LIST) | expand -t 24

up: venv system  ## start a local cluster: five managers in three zones, and three workers
	@scripts/lab up

down:            ## remove the local cluster
	@if [ -x $(python) ]; then scripts/lab down; else echo "No lab is running: this checkout has not been set up."; fi

unit := tests/unit tests/contract tests/compat
pytest := $(python) -m pytest -q

# The end-to-end test mostly waits, so it starts first and gets a worker of its own.
test: venv       ## unit and contract tests, and one end-to-end test on real engines
	@if tests/can-run-engines; then scripts/setup tests && $(pytest) tests/e2e $(unit) -m 'not slow' -n 3 --dist worksteal; \
	else $(MAKE) -s test-unit && echo "Not run: tests/e2e, which needs root and Linux namespaces." && [ -z "$$CI" ]; fi

test-unit: venv  ## the same without the end-to-end test; needs no root
	@$(pytest) $(unit) -m 'not slow' -n 2 --dist worksteal

test-lab: venv engines  ## tests on real engines, and the slow unit tests
	@scripts/setup tests && $(pytest) tests/lab $(unit) -m slow -n 3 --dist loadfile --no-loadscope-reorder

test-package: venv engines  ## install from a wheel and from a git URL, and use the result as a new user
	@scripts/setup package && $(pytest) tests/package

test-pulumi: venv engines  ## create, change and destroy a cluster with the real Pulumi CLI
	@scripts/setup system && scripts/setup pulumi && $(pytest) tests/lab/cluster/test_pulumi_cli.py --part pulumi-cli

test-all: venv engines  ## the long tests; PART=name runs one part (see tests/parts.py)
	@scripts/setup tests && $(python) tests/parts.py $(PART)

engines:
	@tests/can-run-engines || { echo "These tests need root and Linux namespaces. Run them as root, or run: make test" >&2; exit 1; }

soak: venv system  ## boot clusters under seeded faults until one fails (BOOTS=300 SEED=1)
	@PYTHONPATH=infra:lab:tests $(python) -m lab.agent.soak --boots $(or $(BOOTS),300) --seed $(or $(SEED),1)

lint: venv       ## check style, types, import rules, shell scripts and workflows
	@$(python) -m ruff check -q infra lab tests benchmarks ansible
	@$(python) -m ruff format -q --check infra lab tests benchmarks ansible
	@$(python) -m mypy
	@PYTHONPATH=infra:lab .venv/bin/lint-imports --no-logo | tail -n 12
	@scripts/lint-shell
	@actionlint=$$(scripts/setup actionlint | tail -n 1) && "$$actionlint" .github/workflows/*.yml

format: venv
	@$(python) -m ruff check -q --fix infra lab tests benchmarks ansible
	@$(python) -m ruff format -q infra lab tests benchmarks ansible

bench: venv system  ## run the benchmarks (ONLY="planner drains" selects some)
	@PYTHONPATH=infra:lab $(python) benchmarks/run.py $(ONLY)

reference: venv  ## regenerate the configuration, IAM and CLI references
	@$(python) -m quorate.settings.reference
	@$(python) -m quorate.components.iam_reference
	@$(python) -m quorate.cli.reference

docs: venv       ## build the manual into site/
	@$(python) -m mkdocs build --strict

lock: venv       ## regenerate the hash locks from pyproject.toml
	@scripts/lock

image: venv      ## build node disks for local VMs in .images
	@scripts/setup image && scripts/build-image disk

test-image: venv ## test the disks, their builds, and a swarm of three VMs
	@scripts/setup image && { [ -e .images/manager/disk.qcow2 ] && [ -e .images/worker/disk.qcow2 ] || scripts/build-image disk; } \
	&& PYTHONPATH=infra:lab .venv-image/bin/python -m pytest tests/image/contents --confcutdir tests/image -q && $(python) -m pytest tests/image/build tests/image/vms -q --timeout 3600

test-image-disk: venv ## rebuild and inspect the manager disk
	@scripts/setup image && scripts/build-image disk manager \
	&& PYTHONPATH=infra:lab .venv-image/bin/python -m pytest tests/image/contents --confcutdir tests/image -q -k '[manager]'

test-image-swarm: venv ## form a swarm of three VMs, and test the watchdog in it
	@scripts/setup image && { [ -e .images/manager/disk.qcow2 ] || scripts/build-image disk manager; } \
	&& $(python) -m pytest tests/image/vms/test_swarm.py tests/image/vms/test_watchdog.py -q --timeout 3600

test-image-build: venv ## test interrupted and failed builds, and the Ansible roles
	@scripts/setup image && $(python) -m pytest tests/image/build -q --timeout 3600

test-image-worker: venv ## rebuild and inspect the worker disk
	@scripts/setup image && scripts/build-image disk worker \
	&& PYTHONPATH=infra:lab .venv-image/bin/python -m pytest tests/image/contents --confcutdir tests/image -q -k '[worker]'

test-image-boots: venv ## boot VMs under faults
	@scripts/setup image && { [ -e .images/manager/disk.qcow2 ] || scripts/build-image disk manager; } \
	&& $(python) -m pytest tests/image/vms/test_boot_faults.py -q --timeout 3600

workloads = scripts/setup vms && { [ -e .images/manager/disk.qcow2 ] || scripts/build-image disk manager; } \
	&& $(python) -m pytest -q --timeout 3600

test-image-mesh: venv ## in VMs of the manager's disk: the routing mesh, a virtual IP, an encrypted overlay
	@$(workloads) tests/image/workloads/test_mesh.py

test-image-mesh-stack: venv ## in VMs: the ingress stack through the mesh, with the PROXY protocol
	@$(workloads) tests/image/workloads/test_mesh_stack.py

test-image-storage: venv ## in VMs: a volume on NFS through a drain
	@$(workloads) tests/image/workloads/test_storage.py

test-image-one-node: venv ## in a VM: autoscaling, and WordPress behind a virtual IP
	@$(workloads) tests/image/workloads/test_one_node.py

test-image-restore: venv ## in VMs: backup and restore, with the routing mesh
	@$(workloads) tests/image/workloads/test_restore.py

test-image-observability: venv ## in a VM: metrics, logs and events
	@$(workloads) tests/image/workloads/test_observability.py

bench-image: venv  ## measure boot time, image size and build time
	@scripts/setup image && PYTHONPATH=infra:lab $(python) benchmarks/image_run.py

venv:
	@scripts/setup venv

system:
	@scripts/setup system
