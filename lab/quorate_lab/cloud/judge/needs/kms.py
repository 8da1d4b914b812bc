"""List the IAM permissions that KMS calls need, including those that other services make for a caller.

Each is scoped to the key and its encryption context.

Source: "Condition keys for AWS KMS". Names in kms:EncryptionContext:KEY are case-insensitive.
"""

from __future__ import annotations

import base64
import binascii
from collections.abc import Mapping

from quorate_lab.cloud.judge.access_request import AccessRequest
from quorate_lab.cloud.judge.needs.judged_call import JudgedCall

CONTEXT = "kms:EncryptionContext:"

_CRYPTO = frozenset(
    {
        "Encrypt",
        "Decrypt",
        "GenerateDataKey",
        "GenerateDataKeyWithoutPlaintext",
        "GenerateDataKeyPair",
        "GenerateDataKeyPairWithoutPlaintext",
    }
)
_KEY = frozenset(
    {
        "DescribeKey",
        "GetKeyPolicy",
        "PutKeyPolicy",
        "CreateGrant",
        "ListGrants",
        "RevokeGrant",
        "GetKeyRotationStatus",
        "DisableKeyRotation",
        "DisableKey",
        "EnableKey",
        "ScheduleKeyDeletion",
        "CancelKeyDeletion",
        "ListResourceTags",
        "ListKeyPolicies",
    }
)
_UNLIMITED = frozenset({"CreateKey", "ListKeys", "ListAliases", "GenerateRandom"})
_KEY_ID_BYTES = 36
"""The length of the key id that moto puts in front of a ciphertext."""


def access_requests(call: JudgedCall) -> list[AccessRequest] | None:
    """Return the IAM permissions that a KMS call needs, or None if it is not supported."""
    action = call.action
    if action in _UNLIMITED:
        return [call.needs(call.name, "*")]
    if action not in _CRYPTO and action not in _KEY:
        return None
    key_id = call.text("KeyId") or _key_id_of(call.text("CiphertextBlob"))
    encryption_context = call.parameters.get("EncryptionContext")
    pairs = encryption_context if action in _CRYPTO and isinstance(encryption_context, dict) else {}
    return [use_key(call, action, key_id, {str(k): str(v) for k, v in pairs.items()})]


def use_key(
    call: JudgedCall, action: str, key_id: str | None, encryption: Mapping[str, str], via: str = ""
) -> AccessRequest:
    """Return the permission for an action on a KMS key. It cannot be evaluated if the key does not exist.

    `via` is the service that calls KMS on the caller's behalf, or empty for a direct call.
    """
    key = call.account.key(call.region, key_id) if key_id else None
    pairs: list[tuple[str, str | list[str]]] = [
        ("kms:CallerAccount", call.account.id),
        ("kms:ViaService", f"{via}.{call.region}.amazonaws.com" if via else []),
        ("kms:EncryptionContextKeys", list(encryption)),
        *((f"{CONTEXT}{name}", value) for name, value in encryption.items()),
    ]
    return (call.via_service() if via else call).needs(
        f"kms:{action}",
        key.arn if key else None,
        pairs,
        [f"{CONTEXT}*", "kms:EncryptionContextKeys", "kms:ViaService"],
    )


def _key_id_of(ciphertext: str | None) -> str | None:
    """Extract the KMS key ID from a ciphertext."""
    try:
        blob = base64.b64decode(ciphertext or "", validate=True)
        return blob[:_KEY_ID_BYTES].decode("ascii") or None
    except (binascii.Error, UnicodeDecodeError):
        return None
