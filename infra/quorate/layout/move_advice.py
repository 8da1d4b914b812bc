"""Find options that make a move safer by planning it again with each option."""

from __future__ import annotations

from quorate.layout import bounds
from quorate.layout.errors import LayoutError
from quorate.layout.goals import meets
from quorate.layout.moves import SURGE, Move, plan_move
from quorate.layout.spreads import LOSSES


def advise_move(move: Move) -> tuple[str, ...]:
    """Return recommendations, or an empty tuple if every step is safe."""
    if not move.unsafe_steps and not move.unsafe_catch_ups:
        return ()
    lines = []
    if len(move.start) == 1:
        lines.append("a single number means one zone: give the managers of each zone, such as 1,1,1")
    if not meets(move.end, move.goal):
        lines.append(f"the target layout does not survive the loss of {LOSSES[move.goal]}")
    if not meets(move.start, move.goal):
        lines.append(f"the starting layout does not survive the loss of {LOSSES[move.goal]}")
    helped = [line for line in (_with_spare_zone(move), _with_more_managers(move)) if line]
    if not helped and not lines:
        if move.spare_zone:
            lines.append("more temporary managers would not make it safer")
        else:
            lines.append("neither a spare zone nor more temporary managers would make it safer")
    return (*lines, *helped)


def _with_spare_zone(move: Move) -> str | None:
    if move.spare_zone or len(move.start) == bounds.MAX_ZONES:
        return None
    return _improved(move, True, move.max_managers, "with a spare zone (--spare-zone)")


def _with_more_managers(move: Move) -> str | None:
    limit = min(move.max_managers + SURGE, bounds.MAX_MANAGERS)
    if limit == move.max_managers:
        return None
    return _improved(move, False, limit, f"with up to {limit} managers (--max-managers {limit})")


def _improved(move: Move, spare_zone: bool, limit: int, how: str) -> str | None:
    try:
        other = plan_move(
            move.start,
            move.end,
            move.goal,
            max_managers=limit,
            spare_zone=spare_zone,
            replaced=move.replaced,
            slots=move.slots,
        )
    except LayoutError:
        return None
    if (other.unsafe_steps, other.unsafe_catch_ups) >= (move.unsafe_steps, move.unsafe_catch_ups):
        return None
    return (
        f"{how}: {other.unsafe_steps} unsafe and {other.unsafe_catch_ups} exposed steps instead of "
        f"{move.unsafe_steps} and {move.unsafe_catch_ups}"
    )
