"""A deployment's knowledge of images, in addition to the user's `docker login`."""


class RegistryAccess:
    """A source of registry logins and built images. Like `docker stack deploy`, this default has none."""

    def login(self, _image: str, /) -> str:
        """Return the `X-Registry-Auth` header with which nodes pull an image, or an empty string."""
        return ""

    def is_built(self, _image: str, /) -> bool:
        """Return whether an image comes from `quorate deploy`'s build, and so needs no lookup."""
        return False
