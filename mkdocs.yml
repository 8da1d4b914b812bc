site_name: Quorate
site_description: Docker Swarm on AWS that keeps its quorum when a zone fails
strict: true
use_directory_urls: false  # The site also works from the file system.

theme:
  name: readthedocs
  highlightjs: false  # It would be loaded from a CDN.
extra_css: [style.css]
plugins:
  - search
  - mkdocstrings:
      handlers:
        python:
          paths: [infra, lab]
          options:
            docstring_options: {warn_missing_types: false}
            docstring_section_style: list
            heading_level: 3
            members_order: source
            merge_init_into_class: true
            show_bases: false
            show_root_heading: true
            show_source: false
markdown_extensions:
  - codehilite: {guess_lang: false}
  - toc: {permalink: true}

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

not_in_nav: /maintainers/  # CONTRIBUTING.md links to these.

nav:
  - index.md
  - Start:
      - start/choose.md
      - start/local.md
      - start/aws.md
      - start/https.md
  - Applications:
      - apps/releases.md
      - apps/compose.md
      - apps/builds.md
      - apps/domains.md
      - apps/variables.md
      - apps/commands.md
      - apps/ci.md
  - Concepts:
      - concepts/architecture.md
      - concepts/quorum.md
      - concepts/glossary.md
  - Guides:
      - guides/application.md
      - guides/migrate.md
      - guides/deploy.md
      - guides/jobs.md
      - guides/service-roles.md
      - guides/inspect.md
      - guides/debug.md
      - guides/access.md
      - guides/ingress.md
      - guides/ingress-stack.md
      - guides/autoscaling.md
      - guides/storage.md
      - guides/registries.md
      - guides/images.md
      - guides/pulumi.md
  - Operations:
      - operations/checklist.md
      - operations/verify.md
      - operations/drill.md
      - operations/maintenance.md
      - operations/networks.md
      - operations/monitoring.md
      - operations/logs.md
      - operations/backup.md
      - operations/restore.md
      - operations/upgrades.md
      - operations/upgrade-notes.md
      - operations/troubleshooting.md
      - operations/acceptance.md
  - Reference:
      - reference/limits.md
      - reference/cli.md
      - reference/configuration.md
      - reference/deploy.md
      - reference/storage.md
      - reference/autoscaling.md
      - reference/ingress.md
      - reference/nodes.md
      - reference/drains.md
      - reference/restore.md
      - reference/component.md
      - reference/python.md
      - reference/planner.md
      - reference/other-systems.md
      - reference/preflight.md
      - reference/iam.md
      - reference/threat-model.md
      - reference/benchmarks.md
