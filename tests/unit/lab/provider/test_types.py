"""Compares the provider's resource types with pulumi_aws: names, types, required properties and outputs."""

from __future__ import annotations

import importlib
import inspect
import re
import types
import typing
from collections.abc import Awaitable, Mapping, Sequence
from typing import Any

import pulumi
import pulumi_aws
import pytest
from pulumi import _types

from quorate_lab.provider.row import ResourceType
from quorate_lab.provider.rows import ROWS
from quorate_lab.provider.schema import Property, Shape

KINDS = {
    Shape.TEXT: {str},
    Shape.JSON: {str},
    Shape.FLAG_TEXT: {str},
    Shape.WHOLE: {int},
    Shape.NUMBER: {float},
    Shape.FLAG: {bool},
}


def resource_class(row: ResourceType) -> type:
    module, _, name = row.token.removeprefix("aws:").partition(":")
    return getattr(importlib.import_module(f"pulumi_aws.{module.partition('/')[0]}"), name)


def args_class(row: ResourceType) -> type:
    cls = resource_class(row)
    module = importlib.import_module(cls.__module__)
    # pulumi_aws uses InitArgs if a nested type already has the usual name.
    return getattr(module, f"{cls.__name__}InitArgs", None) or getattr(module, f"{cls.__name__}Args")


def parameters(cls: type) -> dict[str, inspect.Parameter]:
    """Returns a constructor's parameters by their Pulumi names."""
    names = _types.input_type_py_to_pulumi_names(cls)
    found = inspect.signature(cls.__init__).parameters
    return {names[name]: parameter for name, parameter in found.items() if name in names}


def plain(annotation: Any) -> Any:
    """Reduces a type to its plain value, without awaitables, outputs and enumerations."""
    members = [member for member in typing.get_args(annotation) if member is not type(None)]
    if typing.get_origin(annotation) not in (typing.Union, types.UnionType):
        return annotation
    kept = [member for member in members if typing.get_origin(member) not in (Awaitable, pulumi.Output)]
    return str if str in kept else plain(kept[0])


def problems(cls: type, properties: Mapping[str, Property], where: str) -> list[str]:
    """List the differences between a resource type's properties and the pulumi_aws class."""
    found = []
    theirs = parameters(cls)
    shapes = _types.input_type_types(cls)
    for name, wanted in properties.items():
        if name not in theirs:
            found.append(f"{where}{name}: pulumi_aws has no such property")
            continue
        parameter = theirs[name]
        required = parameter.default is inspect.Parameter.empty
        if required and not wanted.required:
            found.append(f"{where}{name}: pulumi_aws requires it")
        found += disagreement(plain(shapes[name]), wanted, f"{where}{name}")
    for name, parameter in theirs.items():
        if parameter.default is inspect.Parameter.empty and name not in properties:
            found.append(f"{where}{name}: pulumi_aws requires it, and the row does not know it")
    return found


def disagreement(type_: Any, wanted: Property, where: str) -> list[str]:
    origin = typing.get_origin(type_) or type_
    if wanted.kind in KINDS:
        return [] if type_ in KINDS[wanted.kind] else [f"{where}: {type_} is not {wanted.kind}"]
    if wanted.kind is Shape.TEXT_MAP:
        return [] if issubclass(origin, Mapping) else [f"{where}: {type_} is not {wanted.kind}"]
    if wanted.kind is Shape.BLOCK:
        return problems(type_, wanted.fields, where + ".")
    if not issubclass(origin, Sequence) or origin is str:
        return [f"{where}: {type_} is not {wanted.kind}"]
    item = plain(typing.get_args(type_)[0])
    if wanted.kind in (Shape.BLOCKS, Shape.BLOCK_SET):
        return problems(item, wanted.fields, where + "[].")
    return [] if item is str else [f"{where}: a list of {item} is not {wanted.kind}"]


@pytest.mark.parametrize("row", ROWS.values(), ids=ROWS)
def test_each_lab_resource_type_has_the_property_types_of_pulumi_aws(row: ResourceType) -> None:
    assert problems(args_class(row), row.properties, "") == []


@pytest.mark.parametrize("row", ROWS.values(), ids=ROWS)
def test_the_labs_required_properties_match_pulumi_aws_apart_from_listed_exceptions(
    row: ResourceType,
) -> None:
    theirs = {
        name
        for name, parameter in parameters(args_class(row)).items()
        if parameter.default is inspect.Parameter.empty
    }
    assert {name for name, wanted in row.properties.items() if wanted.required} == theirs | EXTRA.get(
        row.token, set()
    )


EXTRA = {
    # Optional in Pulumi for the sake of gateways, IPv6 and prefix lists, which the lab does not have.
    "aws:ec2/route:Route": {"destinationCidrBlock"},
    "aws:ec2/routeTableAssociation:RouteTableAssociation": {"subnetId"},
    # Optional for the sake of Classic Load Balancers.
    "aws:autoscaling/attachment:Attachment": {"lbTargetGroupArn"},
}


@pytest.mark.parametrize("row", ROWS.values(), ids=ROWS)
def test_each_lab_resource_output_is_an_attribute_of_the_pulumi_aws_class(row: ResourceType) -> None:
    theirs = set(_types.resource_py_to_pulumi_names(resource_class(row)).values())
    assert set(row.outputs) <= theirs


@pytest.mark.parametrize("row", ROWS.values(), ids=ROWS)
def test_each_lab_resource_type_has_the_same_type_token_as_in_pulumi_aws(row: ResourceType) -> None:
    source = inspect.getsource(resource_class(row)._internal_init)
    assert re.search(r"super\(.*?\).__init__\(\s*'([^']+)'", source).group(1) == row.token


@pytest.mark.parametrize("row", ROWS.values(), ids=ROWS)
def test_properties_that_are_secret_in_pulumi_aws_are_write_only_in_the_lab(row: ResourceType) -> None:
    source = inspect.getsource(resource_class(row)._internal_init)
    secret = set(re.findall(r"additional_secret_outputs=\[(.*?)\]", source))
    names = {name for text in secret for name in re.findall(r'"(\w+)"', text)}
    kept = {name for name, wanted in row.properties.items() if not wanted.write_only} | set(row.outputs)
    assert not names & kept


def test_every_lab_provider_function_exists_in_pulumi_aws() -> None:
    from quorate_lab.provider.functions import FUNCTIONS

    for token, (_, arguments) in FUNCTIONS.items():
        name = re.sub(r"(?<!^)(?=[A-Z])", "_", token.rpartition(":")[2]).lower()
        module = token.split(":")[1].partition("/")[0]
        function = getattr(pulumi_aws if module == "index" else getattr(pulumi_aws, module), name)
        assert token in inspect.getsource(function)
        taken = {re.sub(r"[A-Z]", lambda match: f"_{match[0].lower()}", argument) for argument in arguments}
        assert taken <= set(inspect.signature(function).parameters)
