"""`python -m quorate.cli.image` is the same as `quorate image`."""

from quorate.cli.image import main

if __name__ == "__main__":
    main()
