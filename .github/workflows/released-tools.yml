# Follows the README with the released Pulumi, pulumi-aws, Packer plugins and HAProxy image, which the other tests replace.
# The lab is the AWS account, so this needs the internet but no credentials. It has been linted, but has never run.
name: README with released tools

on:
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: sudo --preserve-env=PATH bash -euo pipefail {0}

jobs:
  readme:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: hashicorp/setup-packer@v3
      - name: Install
        run: |
          git config --system --add safe.directory '*'
          curl --fail --silent --show-error --location https://get.pulumi.com | sh -s -- --install-root /usr/local
          make venv system
          UV_TOOL_BIN_DIR=/usr/local/bin .venv/bin/uv tool install '.[lab]' --constraints requirements/program.txt --python 3.15
      - name: Create a cluster
        run: |
          account=(env "PYTHONPATH=$PWD" "$PWD/.venv/bin/python" -m tests.package.simulated_account)
          cd "$(mktemp -d)" && builder=$PWD/builder && mkdir "$builder"
          quorate init account --lab && cd account
          quorate lab start && eval "$(quorate lab env)" && cd ..
          export PULUMI_IGNORE_AMBIENT_PLUGINS=true # Download pulumi-aws, instead of using the lab's provider.

          quorum-layout plan --managers 5 --zones 3
          quorate init mine --region us-east-1 --size production && cd mine
          "${account[@]}" prepare "$builder" && PATH=$builder:$PATH
          quorate image build
          pulumi stack init prod
          quorate doctor --fix
          pulumi up --yes
          timeout 15m sh -c 'until quorate cluster status; do sleep 10; done'
          quorate cluster scale general=4
          quorate cluster drain "$(quorate cluster nodes general | awk 'NR == 2 {print $1}')"
          pulumi config set quorate:protect false && pulumi up --yes
          pulumi destroy --yes --parallel 32
          cd ../account && quorate lab down
      - name: From a repository to a URL
        run: |
          cd "$(mktemp -d)" && cp -r "$(quorate docs --path)/examples/app" shop && cd shop
          echo "DB_PASSWORD=$(openssl rand -hex 16)" > .env
          docker pull haproxy:3.0
          quorate init . --lab
          quorate lab up && quorate lab image --copy haproxy:3.0
          QUORATE_INGRESS_IMAGE=haproxy:3.0 quorate up --yes
          quorate lab outside -- curl --fail --insecure https://shop.example.com/
          quorate lab down
