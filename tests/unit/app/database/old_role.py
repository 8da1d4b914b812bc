"""Run commands as the CI role of Quorate 0.5.0, which may not write parameters."""

from contextlib import contextmanager

from botocore.exceptions import ClientError


@contextmanager
def old_role(shop):
    def refuse(**_):
        raise ClientError({"Error": {"Code": "AccessDeniedException"}}, "PutParameter")

    event = "provide-client-params.ssm.PutParameter"
    shop.ssm.meta.events.register(event, refuse)
    yield
    shop.ssm.meta.events.unregister(event, refuse)
