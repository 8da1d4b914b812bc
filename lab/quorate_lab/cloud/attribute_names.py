"""Cache the attribute names that moto tries for each field of a response.

moto derives up to twelve names for every field of every object that it serializes, and an EC2 instance has
over a hundred fields. The names depend only on the object's class and on the field's place in the API model.
"""

from __future__ import annotations

from moto.core.serialize import AttributePickerContext, XFormedAttributePicker

_derive_names = XFormedAttributePicker.get_possible_keys
_names: dict[tuple[object, ...], tuple[str, ...]] = {}


def install() -> None:
    XFormedAttributePicker.get_possible_keys = _cached_names  # type: ignore[method-assign,assignment]


def _cached_names(picker: XFormedAttributePicker, context: AttributePickerContext) -> tuple[str, ...]:
    if isinstance(context.obj, Exception):  # moto creates new shapes for each error.
        return tuple(_derive_names(picker, context))
    # A proxy takes its aliases from the object that it wraps, so its class alone does not determine them.
    aliases = getattr(context.obj, "Meta", None)
    field = (type(context.obj), aliases, context.key, context.shape, getattr(context.shape, "parent", None))
    if field not in _names:
        _names[field] = tuple(dict.fromkeys(_derive_names(picker, context)))
    return _names[field]
