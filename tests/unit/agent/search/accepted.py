"""The findings that the quorum rules accept, each with its reason. See docs/concepts/quorum.md."""

ZONE_IN_FOUR = "loss: temporary, when a zone fails with 2,1,1"
ZONE_IN_SIX = "loss: temporary, when a zone fails with 3,2,1"
ZONE_IN_TWO = "loss: temporary, when a zone fails with 1,1"
HANG_IN_TWO = "loss: temporary, when instances fail with 1,1"
TERMINATION_IN_TWO = "loss: permanent, when instances fail with 1,1"
PAIR_IN_FOUR = "loss: temporary, when instances fail with 2,1,1"
ORPHAN_IN_FOUR = "loss: temporary, when instances fail with 2,1,1 and a voter without a node"
LATE_MARK = "risk: a sound voter is marked unhealthy"
REPEATED_DEMOTION = "repetition: Demote, while a manager flaps"
REPEATED_ROLLBACK = "repetition: Promote, while a manager flaps"
REPEATED_TERMINATION = "repetition: EndRetained, while a manager flaps"

_EVEN_COUNT = """
Raft changes one member at a time, so a replacement, a growth and a shrink pass through an even count. In
three zones, one zone then holds half of the votes. Only extra managers or a fourth zone would avoid that.
"""
_TWO_VOTERS = """
A silent voter of three has left for its successor, which is promoted in the next pass. Two voters tolerate no
failure, but neither did three with a silent one. Promoting first would make the quorum depend on the new
member. Only a voter that returns within those seconds would have helped.

Two voters also remain if one of four has died, and a replaced one leaves before EC2 reports that. Keeping the
replaced one for every silent voter would prolong the even count, for as long as a hang lasts.
"""
_LOST_RACE = """
One flapping manager must fall silent between the demotion of another and its removal from Raft, and stay
silent until the rollback, each time. Swarm's own removal ends the repetition once it wins that race.
"""

REASONS = {
    ZONE_IN_FOUR: _EVEN_COUNT,
    ZONE_IN_SIX: _EVEN_COUNT,
    ZONE_IN_TWO: _TWO_VOTERS,
    HANG_IN_TWO: _TWO_VOTERS,
    TERMINATION_IN_TWO: _TWO_VOTERS,
    PAIR_IN_FOUR: """
        A manager and its successor fail while both vote. Both worked at the promotion, so no poll showed the
        risk. Demoting first would leave two voters in every replacement.
    """,
    ORPHAN_IN_FOUR: """
        A successor joins Raft during its removal, while its predecessor is silent. SwarmKit does not check
        that a joining node exists. Never removing a stuck promotion would block all membership changes.
    """,
    LATE_MARK: """
        A leader is cut off just after its proof, and its call reaches AWS after the hung manager has
        recovered. AWS has no conditional form of that call. The manager keeps its vote until it is replaced.
    """,
    REPEATED_DEMOTION: _LOST_RACE,
    REPEATED_ROLLBACK: _LOST_RACE,
    REPEATED_TERMINATION: """
        The swarm must lose its quorum, and the hook of a retained instance must expire, before each next
        pass. The steward then asks again to terminate that instance, which has no vote.
    """,
}
