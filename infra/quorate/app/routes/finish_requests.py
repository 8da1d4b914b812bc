"""Delay a routed task's stop signal until the routers' connections to it have ended.

Swarm has no hook before the signal, and a wrapper would take PID 1 from the program. So the engine sends
SIGSTOP, which another process can observe. The readiness probe keeps a watcher running in the container,
finish_requests.sh. It resumes the program within a tenth of a second, waits, and sends the real signal.

The program stays stopped until it is resumed, so a watcher that starts late misses no order to stop.
A task whose watcher may not signal PID 1 never becomes ready; see `deploy.follow._stop_obstacles`.
"""

from __future__ import annotations

import shlex

from quorate.app.routes.ingress_specs import ROUTER
from quorate.app.routes.labels import routes_of
from quorate.app.routes.readiness import packed_script
from quorate.contract.labels import LABEL_FINISH_REQUESTS, LABEL_PORT
from quorate.deploy.stack_specs import container_of, with_container
from quorate.swarm.state.services import START_FIRST, Raw

_MAX_WAIT_SECONDS = 30
_SECOND = 10**9
_START = "M=$5 W="
"""The first characters of a probe that starts the watcher."""
_NAMES = (
    "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN "
    "TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS"
)
_LINUX_SIGNALS = {
    **{name: number for number, name in enumerate(_NAMES.split(), start=1)},
    **{f"RTMIN+{offset}".removesuffix("+0"): 34 + offset for offset in range(16)},
    **{f"RTMAX-{offset}".removesuffix("-0"): 64 - offset for offset in range(15)},
}
"""BusyBox has no names for real-time signals, and this machine's numbers may not be those of Linux."""
_SENDABLE = {
    spelling: number
    for name, number in _LINUX_SIGNALS.items()
    for spelling in (name, f"SIG{name}", str(number))
    if name not in {"KILL", "STOP"}  # PID 1 gets these only from outside its container.
}
_LASTING_PROOF = {
    '"$0" rmdir "$mark.busy"; }': (
        'trap exit TERM; "$0" rmdir "$mark.busy"; trap - TERM; exec "$0" cat <"$mark.watcher"; }'
    ),
    "|| wait\n": "|| { kill $!; wait; } 2>/dev/null\n",
}
"""Changes to probe.sh. A proof that has outlasted its probe is PID 1's child, so it ends with the watcher."""


def finishes_requests(spec: Raw) -> bool:
    """Return whether the default applies. A service that stops first would be down while its task waits."""
    is_wanted = spec["Labels"].get(LABEL_FINISH_REQUESTS) != "false"
    starts_first = (spec.get("UpdateConfig") or {}).get("Order") == START_FIRST
    return is_wanted and starts_first and bool(routes_of({spec["Name"]: spec}))


def has_watcher(spec: Raw) -> bool:
    container = container_of(spec)
    test = (container.get("Healthcheck") or {}).get("Test") or ()
    return container.get("StopSignal") == "SIGSTOP" and any(word.startswith(_START) for word in test)


def with_delayed_stop(spec: Raw, image: Raw | None) -> Raw:
    """Add the watcher to a spec that has the probe. Raises ValueError if it cannot.

    The wait is added to the service's own grace period. The default period already includes it.
    """
    container = container_of(spec)
    if image is None and not container.get("StopSignal"):
        raise ValueError("its image was not inspected for a stop signal. Set `stop_signal`")
    signal = container.get("StopSignal") or (image or {}).get("StopSignal") or "SIGTERM"
    if signal.upper() not in _SENDABLE:
        raise ValueError(f"its stop signal {signal!r:.40} cannot be delayed. Set another `stop_signal`")
    settings: dict[str, object] = {"StopSignal": "SIGSTOP"}
    seconds = _MAX_WAIT_SECONDS
    if (own_period := container.get("StopGracePeriod")) is not None:
        seconds = min(seconds, own_period // _SECOND // 2)
        if seconds < 1:
            raise ValueError("its `stop_grace_period` is less than 2s")
        settings["StopGracePeriod"] = own_period + seconds * _SECOND
    port = int(spec["Labels"][LABEL_PORT])
    arguments = f"{_SENDABLE[signal.upper()]} {seconds} {port:04X} tasks.{spec['Name']} tasks.{ROUTER}"
    # A check with `pgrep -f` would match any word on the watcher's command line.
    watcher = shlex.quote(f'set -- {arguments} "$M"\n{packed_script("finish_requests.sh")}')
    start = f"""{_START}{watcher} "$0" sh -c 'eval "$W"' "$0" || exit"""
    test = list(container["Healthcheck"]["Test"])
    script = test.index("-c") + 1
    for ending, lasting in _LASTING_PROOF.items():
        test[script] = test[script].replace(ending, lasting)
    test[script] = f"{start}\n{test[script]}"
    check = {**container["Healthcheck"], "Test": test}
    return with_container(spec, {**settings, "Healthcheck": check})
