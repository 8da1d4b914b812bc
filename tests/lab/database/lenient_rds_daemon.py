"""The lab's daemon, with an RDS that accepts the `tcp_user_timeout` in the parameter groups of 0.6.0."""

from quorate_lab.cloud import rds
from quorate_lab.daemon.__main__ import main

if __name__ == "__main__":
    rds._UNLISTED_PARAMETERS = ()
    main()
