"""Settings that would expose or disconnect nodes with `egress: public` are refused."""


def test_a_cluster_with_private_nodes_cannot_switch_to_public_egress(deploy, refusal, answers):
    message, stack = refusal(answers=answers(outputs=deploy().outputs), egress="public")
    assert "can only be set for a new cluster" in message
    assert stack.custom == []


def test_public_nodes_do_not_serve_metrics_to_a_public_network(refusal):
    message, _ = refusal(egress="public", metricsFrom=["10.30.0.0/24", "sg-12345678", "203.0.113.0/24"])
    assert [f"metricsFrom[{position}]" in message for position in range(3)] == [False, False, True]
