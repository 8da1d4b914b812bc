"""The commands that commands.py times: each that only reads, and each `--check`, with its target.

Some need a state that the lab's cluster is not in, such as a lost quorum. Their refusal is timed instead.
"""

from __future__ import annotations

from dataclasses import dataclass
from functools import partial

from quorate.errors import EXIT_FAILURE, EXIT_SUCCESS, EXIT_UNKNOWN, EXIT_USAGE


@dataclass(frozen=True)
class Case:
    """The arguments of `quorate`, in which `{worker}` is a node. `target` is a ratio of CPU times."""

    command: str
    exit_code: int = EXIT_SUCCESS
    target: float = 1.05
    runs: int = 1
    baseline: str = ""
    """The nearest command of the previous release, if that lacks this one."""


_daily = partial(Case, target=0.65, runs=5)
_inspection = partial(Case, target=0.8, runs=5)
_unknown_name = partial(Case, target=0.5, runs=3)

ON_SERVICES = (
    _daily("ps"),
    _daily("history"),
    _daily("logs --tail 5"),
    _daily("status"),
    _daily("exec web -- /bin/busybox true"),
    _inspection("cluster status"),
    _inspection("cluster nodes"),
    _inspection("cluster services"),
    _unknown_name("cluster scale nosuch=2 --check", EXIT_USAGE),
    _unknown_name("cluster drain nosuch --check", EXIT_FAILURE),
    Case("deploy --check"),
    Case("rollback 1 --check"),
    Case("run web --no-volumes --check -- /bin/busybox true"),
    Case("restart --check"),
    Case("scale web=0 --check"),
    Case("stop --check"),
    Case("start --check"),
    Case("remove --check"),
    Case("variables list"),
    Case("variables set GREETING=welcome --check"),
    Case("variables unset GREETING --check"),
    Case("variables import more.env --check"),
    Case("variables copy --from shop --env staging --check"),
    Case("data list"),
    Case("data export ../export --check"),
    Case("data import ../upload --volume files --check"),
    Case("data copy --from shop --env staging --check", EXIT_FAILURE),
    Case("data restore 20270102-041500 --check", EXIT_FAILURE),
    Case("data delete 20270102-041500 --check", EXIT_FAILURE),
    Case("cluster status --scaling"),
    Case("cluster events"),
    Case("cluster ingress"),
    Case("cluster rtt", EXIT_UNKNOWN),
    Case("cluster advise"),
    Case("cluster advise --apply --check"),
    Case("cluster logs shop_web"),
    Case("cluster deploy shop --revisions"),
    Case("cluster deploy plain stack.yaml --check"),
    Case("cluster restart shop_web --check", baseline="restart web --check"),
    Case("cluster replicas shop_web=0 --check", baseline="scale web=0 --check"),
    Case("cluster run shop_web --check", EXIT_FAILURE),
    Case("cluster rebalance --check"),
    Case("cluster drain {worker} --interrupt --check"),
    Case("cluster undrain {worker} --check"),
    Case("cluster scale general=3 --check"),
    Case("cluster roll general --check"),
    Case("cluster replace {worker} --interrupt --check"),
    Case("cluster upgrade --check"),
    Case("cluster renew --check"),
    Case("cluster follow", EXIT_FAILURE),
    Case("cluster cancel --check", EXIT_FAILURE),
    Case("cluster pin shop_web {worker} --check", EXIT_FAILURE),
    Case("cluster unpin shop_web --check", EXIT_FAILURE),
    Case("cluster verify --check"),
    Case("cluster drill --zone use1-az1 --check", EXIT_FAILURE),
    Case("cluster backup --list"),
    Case("cluster backup --check"),
    Case("cluster recover --check", EXIT_FAILURE),
    Case("cluster restore latest --check", EXIT_FAILURE),
    Case("cluster context --check"),
    Case("cluster volume list"),
    Case("cluster volume snapshots shop_files"),
    Case("cluster volume snapshot shop_files --check"),
    Case("cluster volume restore shop_files --check", EXIT_FAILURE),
    Case("cluster volume move shop_files --zone use1-az1 --check"),
    Case("cluster volume import shop_files --check"),
    Case("cluster volume detach shop_files --check", EXIT_FAILURE),
    Case("cluster volume delete shop_files --check", EXIT_FAILURE),
    Case("cluster volume adopt --from shop-old --check"),
    Case("cluster volume cancel --check"),
    Case("up --check"),
    Case("down --check"),
    Case("doctor"),
)
WITHOUT_SERVICES = (
    Case("--help", runs=5),
    Case("docs", runs=5),
    Case("completion bash"),
    Case("layout check 2,2,1", runs=5),
    Case("layout plan --managers 5 --zones 3", runs=5),
    Case("layout frontier --managers 5 --zones 3", runs=5),
    Case("layout move 1,1,1 2,2,1 --spare-zone", runs=5),
    Case("layout gate --members 5 --reachable 4 --target down", runs=5),
    Case("layout pool --compose stack.yaml --zones 3"),
    Case("layout live"),
    Case("init ../other --region us-east-1 --zones use1-az1 --check"),
    Case("image build --check", EXIT_USAGE),
    Case("image publish --check", EXIT_USAGE),
    Case("image roll-back --check", EXIT_USAGE),
    Case("image unpublish --check", EXIT_USAGE),
    Case("image prune --check", EXIT_USAGE),
)
"""These read no service, so they run at one size."""
