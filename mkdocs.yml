site_name: Quorate
site_description: Docker Swarm on AWS that keeps its quorum when a zone fails
strict: true
use_directory_urls: false  # The site also works from the file system.

theme:  # Zensical builds the site, with its own theme.
  font: false  # The fonts would be loaded from a CDN.
  icon: {logo: lucide/network}
  features:
    - content.code.copy
    - navigation.footer
    - navigation.tabs
    - search.highlight
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default}
    - {media: "(prefers-color-scheme: dark)", scheme: slate}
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
  - pymdownx.highlight: {pygments_lang_class: true}
  - pymdownx.superfences
  - tables
  - toc: {permalink: true}

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

not_in_nav: |  # CONTRIBUTING.md links to these.
  /maintainers/

nav:
  - index.md
  - start/choose.md
  - Operate a cluster:
      - Set up:
          - start/cluster.md
          - concepts/architecture.md
          - concepts/quorum.md
          - operations/checklist.md
          - operations/audit.md
          - guides/pulumi.md
          - guides/ansible.md
          - guides/images.md
          - guides/access.md
          - guides/ingress.md
          - operations/networks.md
          - guides/registries.md
          - guides/migrate.md
      - Run services:
          - guides/stacks.md
          - guides/ingress-stack.md
          - guides/storage.md
          - guides/jobs.md
          - guides/service-roles.md
          - guides/autoscaling.md
      - Observe and test:
          - guides/inspect.md
          - operations/monitoring.md
          - operations/logs.md
          - operations/verify.md
          - operations/drill.md
      - Maintain and recover:
          - operations/maintenance.md
          - operations/upgrades.md
          - operations/upgrade-notes.md
          - operations/enlarge-ingress.md
          - operations/backup.md
          - operations/restore.md
          - operations/troubleshooting.md
  - Deploy an application:
      - start/local.md
      - start/aws.md
      - concepts/application.md
      - apps/releases.md
      - apps/compose.md
      - apps/databases.md
      - apps/import.md
      - apps/builds.md
      - apps/domains.md
      - apps/dns.md
      - apps/variables.md
      - apps/team.md
      - apps/outbound.md
      - apps/commands.md
      - apps/ci.md
      - start/grow.md
      - apps/site-down.md
      - apps/restore-uploads.md
  - Reference:
      - reference/limits.md
      - reference/swarm-issues.md
      - reference/cli.md
      - reference/configuration.md
      - reference/deploy.md
      - reference/findings.md
      - reference/status.md
      - reference/preflight.md
      - reference/nodes.md
      - reference/inventory.md
      - reference/iam.md
      - reference/threat-model.md
      - reference/planner.md
      - reference/other-systems.md
      - reference/python.md
      - reference/benchmarks.md
      - concepts/glossary.md
      - Application rules:
          - reference/init-rules.md
          - reference/release-rules.md
          - reference/readiness-rules.md
          - reference/route-rules.md
          - reference/database-rules.md
          - reference/stop-rules.md
          - reference/data-commands.md
