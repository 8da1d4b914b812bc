"""The official provider behind the interface that the lab's engine calls."""

import json
from dataclasses import replace

from quorate.errors import Failed
from quorate_lab.provider.configuration import verify
from quorate_lab.provider.provider import DEFAULTS, Checked, Diff, LiveResource, Provider
from quorate_lab.provider.verified_clients import AwsRefused
from quorate_lab.pulumi_engine.deployment import Deployment

from .plugin import pack, unpack
from .translate import (
    MISSING_PROPERTIES,
    normalized,
    proposed_state,
    pulumi_name,
    to_pulumi,
    to_terraform,
    type_name,
)

STATE = "__terraform"
"""The input that carries Terraform's state, because the engine passes only inputs to most calls."""
IGNORED = "__ignored"


class BridgedDeployment(Deployment):
    """Passes `ignoreChanges` to the provider, as the Pulumi CLI does."""

    def register(self, registration):
        if registration.ignore_changes:
            inputs = registration.inputs | {IGNORED: list(registration.ignore_changes)}
            registration = replace(registration, inputs=inputs)
        return super().register(registration)


def stored(inputs):
    """Return a resource's Terraform state, private data and identity."""
    state, private, identity = json.loads(inputs.get(STATE, '[null, "", null]'))
    return state, bytes.fromhex(private), identity and {"identity_data": pack(identity)}


class OfficialProvider(Provider):
    """Inherits generated names and the list of write-only inputs. Custom timeouts are not passed."""

    def __init__(self, plugin):
        self._plugin = plugin
        self._configured = False

    def configure(self, configuration, nonce):
        verify(configuration, nonce)
        if not self._configured:
            settings = {
                "region": configuration.region,
                "endpoints": [dict(configuration.endpoints)],
                "accessKey": "lab",
                "secretKey": "lab",
                "skipMetadataApiCheck": True,
                "s3UsePathStyle": True,
                "maxRetries": 2,
            }
            config = pack(to_terraform(self._plugin.provider_schema, settings))
            self._plugin.call("Configure", terraform_version="1.11.0", config=config)
            self._configured = True
        return self

    def cancel_waits(self):
        self._plugin.call("Stop")

    def schema(self, token):
        return self._plugin.resource_schema(type_name(token))

    def config(self, token, inputs):
        missing = MISSING_PROPERTIES.get(token, ())
        return to_terraform(self.schema(token), {name: inputs[name] for name in inputs.keys() - missing})

    def check(self, token, name, old, new, seed=b""):
        named = super().check(token, name, old, new, seed).inputs
        if DEFAULTS in named:
            new = new | {key: named[key] for key in (DEFAULTS, *named[DEFAULTS])}
        self._call("ValidateResourceTypeConfig", token, config=pack(self.config(token, new)))
        return Checked(new | {STATE: old[STATE]} if old else new, ())

    def diff(self, token, old, new):
        schema, prior = self.schema(token), stored(old)[0]
        _, plan = self._plan(token, old, new)
        planned = unpack(plan.planned_state)
        changed = [name for name in schema if normalized(prior[name]) != normalized(planned[name])]
        forced = {path.steps[0].attribute_name for path in plan.requires_replace}
        return Diff(
            tuple(pulumi_name(schema, name) for name in changed),
            tuple(pulumi_name(schema, name) for name in changed if name in forced),
        )

    def preview_outputs(self, token, new, old):
        _, plan = self._plan(token, old.inputs if old else {}, new)
        return self._outputs(token, new, unpack(plan.planned_state))

    def create(self, token, inputs, client_token=None, seconds=0):
        return self.apply(token, {}, inputs)

    def update(self, token, id_, old, new, seconds=0):
        return self.apply(token, old.inputs, new)

    def apply(self, token, old, new):
        config, plan = self._plan(token, old, new)
        response = self._call(
            "ApplyResourceChange",
            token,
            prior_state=pack(stored(old)[0]),
            config=pack(config),
            planned_state=plan.planned_state,
            planned_private=plan.planned_private,
            planned_identity=plan.planned_identity if plan.HasField("planned_identity") else None,
        )
        return self._resource(token, new, response)

    def read(self, token, id_, inputs):
        state, private, identity = stored(inputs)
        response = self._call(
            "ReadResource", token, current_state=pack(state), private=private, current_identity=identity
        )
        return self._resource(token, inputs, response)

    def delete(self, token, id_, inputs, seconds=0):
        state, private, identity = stored(inputs)
        self._call(
            "ApplyResourceChange",
            token,
            prior_state=pack(state),
            config=pack(None),
            planned_state=pack(None),
            planned_private=private,
            planned_identity=identity,
        )

    def invoke(self, token, arguments):
        schema = self._plugin.function_schema(type_name(token))
        config = pack(to_terraform(schema, arguments))
        self._call("ValidateDataSourceConfig", token, config=config)
        try:
            return to_pulumi(schema, unpack(self._call("ReadDataSource", token, config=config).state))
        except Failed as error:
            raise AwsRefused(token, "invoke", str(error)) from error

    def _call(self, method, token, **fields):
        return self._plugin.call(method, type_name=type_name(token), **fields)

    def _plan(self, token, old, new):
        schema, config = self.schema(token), self.config(token, new)
        prior, private, identity = stored(old)
        if prior and IGNORED in new:
            config |= {name: prior[name] for name in schema if pulumi_name(schema, name) in new[IGNORED]}
        return config, self._call(
            "PlanResourceChange",
            token,
            prior_state=pack(prior),
            prior_private=private,
            prior_identity=identity,
            config=pack(config),
            proposed_new_state=pack(proposed_state(schema, prior, config)),
        )

    def _resource(self, token, inputs, response):
        state = unpack(response.new_state)
        if state is None:
            return None
        identity = response.new_identity.identity_data
        saved = json.dumps([state, response.private.hex(), unpack(identity) if identity.msgpack else None])
        inputs = self.storable(token, inputs) | {STATE: saved}
        return LiveResource(state["id"], inputs, self._outputs(token, inputs, state))

    def _outputs(self, token, inputs, state):
        # pulumi-aws overrides whether some blocks are lists. The inputs already have the shape it expects.
        blocks = {name: value for name, value in inputs.items() if isinstance(value, dict | list)}
        return {
            name: blocks.get(name, output) for name, output in to_pulumi(self.schema(token), state).items()
        }
