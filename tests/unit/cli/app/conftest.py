from ...app.conftest import shop, site

__all__ = ["shop", "site"]
