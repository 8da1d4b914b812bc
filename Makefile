# Each target sets up what it needs and may be repeated or interrupted at any moment.
SHELL := /bin/bash
.SHELLFLAGS := -o pipefail -c
.PHONY: ci image bench-image up down soak test test-all test-files test-release test-unit test-lab test-pulumi test-package engines lint format bench lock docs reference transcripts venv system help
.DEFAULT_GOAL := help
# Containers often set this, which makes every Python process recompile all its modules.
unexport PYTHONDONTWRITEBYTECODE
python := .venv/bin/python

help:            ## list the targets
	@sed -n 's/^\([a-z-]*\):[^#]*## \(.*\)/make \1	\2/p' $(MAKEFILE_LIST) | expand -t 24

up: engines      ## start a local cluster: five managers in three zones, and three workers
	@scripts/setup venv && scripts/setup system && scripts/lab up

down:            ## remove the local cluster
	@if [ -x .venv/bin/quorate ]; then scripts/lab down; else echo "No lab is running: this checkout has not been set up."; fi

unit := tests/unit tests/contract tests/compat
pytest := $(python) -m pytest -q

# The end-to-end test is the longest, so it starts first. Each further worker would import everything again.
test: venv       ## unit and contract tests, and one end-to-end test on real engines
	@if scripts/setup machine 2>/dev/null; then scripts/setup basic && $(pytest) tests/e2e $(unit) -m 'not slow' -n 2 --dist worksteal; \
	else $(MAKE) -s test-unit && echo "Not run: tests/e2e, which needs root and Linux namespaces." && [ -z "$$CI" ]; fi

test-unit: venv  ## the same without the end-to-end test; needs no root (AREA=deploy runs one folder)
	@[ -d "tests/unit/$(AREA)" ] || { echo "Unknown AREA '$(AREA)'. Use one of these folders of tests/unit, or a subfolder:" \
	$$(cd tests/unit && echo [a-z]*/) >&2; exit 2; }
	@$(pytest) $(if $(AREA),"tests/unit/$(AREA)",$(unit)) -m 'not slow' -n 2 --dist worksteal

test-lab: engines venv  ## tests on real engines, and the slow unit tests
	@scripts/setup tests && $(pytest) tests/lab $(unit) -m 'slow and not simulator' -n 3 --dist loadfile --no-loadscope-reorder

test-package: engines venv  ## install from a wheel and from a git URL, and use the result as a new user
	@scripts/setup package && $(pytest) tests/package

test-pulumi: engines venv  ## create, change and destroy a cluster with the real Pulumi CLI, from a fresh clone
	@scripts/setup system && scripts/setup pulumi && $(pytest) tests/lab/cluster/test_pulumi_cli.py --any-part

# test-package is long and uses about one core, so the next four targets run beside it.
# Their packages are installed first, because apt cannot run twice.
# Without --assume-old, make would start the longest target last.
ci: engines venv
	@scripts/setup tests && scripts/setup package && scripts/setup shellcheck
	@$(MAKE) --no-print-directory --jobs 2 --output-sync=target --assume-old=venv --assume-old=engines \
	test-package lint docs test-pulumi test
	@$(MAKE) --no-print-directory test-lab

test-all: engines venv  ## the long tests; PART=name runs one part (see tests/parts.py)
	@scripts/setup tests && $(python) tests/parts.py $(PART)

test-files: engines venv  ## the long files that have never passed, or those in FILES; FILES=--check only lists them
	@scripts/setup tests && $(python) -m tests.long_files $(FILES)

test-release: engines venv  ## the tests for a release; resumes on the same commit (STAGE="ci data" runs those stages)
	@scripts/setup tests && $(python) -m tests.release $(STAGE)

engines:
	@scripts/setup machine

soak: engines venv system  ## boot clusters under seeded faults until one fails (BOOTS=300 SEED=1)
	@PYTHONPATH=infra:lab:tests $(python) -m lab.agent.soak --boots $(or $(BOOTS),300) --seed $(or $(SEED),1)

lint: venv       ## check style, types, import rules, shell scripts and workflows
	@$(python) -m ruff check -q infra lab tests benchmarks ansible scripts
	@$(python) -m ruff format -q --check infra lab tests benchmarks ansible scripts
	@$(python) -m mypy
	@PYTHONPATH=infra:lab .venv/bin/lint-imports --no-logo | tail -n 12
	@scripts/lint-shell
	@actionlint=$$(scripts/setup actionlint | tail -n 1) && "$$actionlint" .github/workflows/*.yml

format: venv
	@$(python) -m ruff check -q --fix infra lab tests benchmarks ansible scripts
	@$(python) -m ruff format -q infra lab tests benchmarks ansible scripts

bench: venv      ## run the benchmarks (ONLY="planner drains" selects some)
	@scripts/setup bench && PYTHONPATH=infra:lab:. $(python) benchmarks/run.py $(ONLY)

reference: venv  ## regenerate the configuration, IAM, CLI and finding references, and the descriptions of the component's arguments
	@$(python) -m quorate.settings.reference
	@$(python) -m quorate.components.iam_reference
	@PYTHONPATH=scripts $(python) -m quorate_arguments
	@$(python) -m quorate.cli.reference
	@$(python) -m quorate.deploy.catalogue.reference

transcripts: venv  ## record the manual's transcripts and picture in a lab (ONLY="data outage" selects scenarios)
	@scripts/setup tests && PYTHONPATH=scripts $(python) -m quorate_transcripts $(ONLY)

docs: venv       ## build the manual into site/
	@$(python) -m zensical build --strict --clean

lock: venv       ## regenerate the hash locks from pyproject.toml
	@scripts/lock

image: venv      ## build node disks for local VMs in .images
	@scripts/setup image && scripts/build-image disk

# test-image and each test-image-NAME run one row of this table; tests/parts.py describes them.
# A row has up to three steps: build disks, inspect their contents, and run tests that use them.
needs = { [ -e .images/$(1)/disk.qcow2 ] || scripts/build-image disk $(1); }
inspect = PYTHONPATH=infra:lab .venv-image/bin/python -m pytest tests/image/contents --confcutdir tests/image -q
vm_tests = $(pytest) --timeout 3600
workload = $(call needs,manager) && $(vm_tests) tests/image/workloads/test_$(subst -,_,$(1)).py

image = $(call needs,manager) && $(call needs,worker) && $(inspect) && $(vm_tests) tests/image/build tests/image/vms
image-disk = scripts/build-image disk manager && $(inspect) -k '[manager]'
image-worker = scripts/build-image disk worker && $(inspect) -k '[worker]'
image-build = $(vm_tests) tests/image/build
image-swarm = $(call needs,manager) && $(vm_tests) tests/image/vms/test_swarm.py tests/image/vms/test_watchdog.py
image-boots = $(call needs,manager) && $(vm_tests) tests/image/vms/test_boot_faults.py
image-application = scripts/setup package && $(call needs,manager) && $(vm_tests) tests/image/application
image-workstation = $(vm_tests) tests/image/workstation
workloads := mesh mesh-stack storage volumes one-node restore observability readiness reserve
$(foreach name,$(workloads),$(eval image-$(name) = $$(call workload,$(name))))

image_tests := test-image $(addprefix test-image-,disk worker build swarm boots application workstation $(workloads))
.PHONY: $(image_tests)
test-image:      ## test the disks, their builds, and a swarm of three VMs; test-image-NAME runs one VM job
$(image_tests): test-%: venv
	@scripts/setup $(if $(filter $(addprefix image-,application $(workloads)),$*),vms,image) && $($*)

bench-image: venv  ## build a manager disk and measure its boot time
	@scripts/setup image && scripts/build-image disk manager && PYTHONPATH=infra:lab $(python) benchmarks/image_boot.py

venv:
	@scripts/setup venv

system:
	@scripts/setup system
