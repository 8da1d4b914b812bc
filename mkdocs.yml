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
  - Start:
      - index.md
      - start/local.md
      - start/aws.md
      - start/cluster.md
  - Concepts:
      - concepts/application.md
      - concepts/architecture.md
      - concepts/quorum.md
      - concepts/glossary.md
  - Applications:
      - apps/compose.md
      - apps/releases.md
      - apps/domains.md
      - apps/variables.md
      - apps/databases.md
      - apps/data.md
      - apps/commands.md
      - apps/team.md
      - apps/site-down.md
  - Clusters:
      - clusters/pulumi.md
      - clusters/images.md
      - clusters/access.md
      - clusters/networking.md
      - clusters/stacks.md
      - clusters/storage.md
      - clusters/jobs.md
      - clusters/service-roles.md
      - clusters/autoscaling.md
      - clusters/ansible.md
  - Operations:
      - operations/checklist.md
      - operations/maintenance.md
      - operations/upgrades.md
      - operations/monitoring.md
      - operations/backup.md
      - operations/testing.md
      - operations/troubleshooting.md
  - Reference:
      - reference/cli.md
      - reference/configuration.md
      - reference/findings.md
      - reference/deploy.md
      - reference/planner.md
      - reference/nodes.md
      - reference/security.md
      - reference/limits.md
      - reference/performance.md
      - reference/python.md
