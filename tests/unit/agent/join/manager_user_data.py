"""The recorded user data of a manager."""

from __future__ import annotations

from pathlib import Path

from quorate.contract.user_data import read_user_data

CONTRACT = Path(__file__).resolve().parents[3] / "contract"
MANAGER = read_user_data((CONTRACT / "reader_1/user_data_manager.json").read_bytes())
