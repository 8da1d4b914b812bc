#!/bin/sh
# Install the bundle in the current directory to /opt/quorate. Usage: install.sh manager|worker
set -eu
role=$1
target=/opt/quorate

rm -rf "$target"
python3 -m venv --without-pip "$target"
set -- wheels/pip-*.whl
python3 "$1/pip" --python "$target/bin/python" install --quiet --disable-pip-version-check \
    --no-cache-dir --no-compile --no-index --find-links wheels --only-binary :all: \
    --require-hashes -r requirements-agent.txt
packages=$("$target/bin/python" -c 'import sysconfig; print(sysconfig.get_path("purelib"))')
cp -R quorate "$packages/quorate"
[ "$role" = manager ] || rm -rf "$packages/quorate/agent/steward"

# Remove unused service models, which make up most of botocore's size.
for folder in "$packages"/botocore/data/*/; do
    folder=${folder%/}
    echo "${folder##*/}"
done | grep -vxFf aws-services.txt | (cd "$packages/botocore/data" && xargs rm -rf)

# Verify that the boot services and `quorum-layout live` can be imported.
"$target/bin/python" -c 'import quorate.agent.configure_engine, quorate.agent.join.__main__, quorate.agent.sampler.__main__, quorate.agent.rejoin, quorate.agent.disk_guard.__main__, quorate.agent.volumes.__main__, quorate.agent.volumes.receive, quorate.agent.roles.endpoint.__main__'
[ "$role" != manager ] || "$target/bin/python" -c 'import quorate.agent.steward.__main__, quorate.agent.steward.leader, quorate.agent.backup.__main__, quorate.agent.watchdog.__main__, quorate.agent.roles.issuer.__main__'
"$target/bin/python" -c 'import quorate.cli.quorum_layout, quorate.cli.planner.commands.live'

"$target/bin/python" -m compileall -q --invalidation-mode unchecked-hash "$target/lib"
chown -R root:root "$target"
chmod -R a-w,go+rX "$target"
