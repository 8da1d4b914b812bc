"""A deployment's knowledge of images, in addition to the user's `docker login`."""

NO_LOGIN = "e30="
"""The header for `{}`. An update without a header keeps the credentials that the service has stored."""


class RegistryAccess:
    """A source of registry logins and built images. Like `docker stack deploy`, this default has none."""

    def login(self, _image: str, /) -> str:
        """Return the `X-Registry-Auth` header with which nodes pull an image, or an empty string."""
        return ""

    def is_own(self, _image: str, /) -> bool:
        """Return whether an image is in the registry for which the cluster has credentials."""
        return False

    def is_built(self, _image: str, /) -> bool:
        """Return whether an image comes from `quorate deploy`'s build, and so needs no lookup."""
        return False
