"""Report a starting container to the endpoint, and wait for its response: `SOCKET CONTAINER PID`.

The wrapper runs this file without site-packages, and kills it after a timeout. It delays the start of every
task with a role, so it avoids even the `socket` module, whose imports would double its run time.
"""

import _socket
import sys
import time

_RETRY_SECONDS = 0.05


def main() -> None:
    path, container, pid = sys.argv[1:]
    while True:
        gate = _socket.socket(_socket.AF_UNIX, _socket.SOCK_SEQPACKET)
        try:
            gate.connect(path)
            gate.send(f"{container} {pid}".encode())
            if gate.recv(1):
                return
        except OSError:
            pass  # The endpoint is restarting.
        finally:
            gate.close()
        time.sleep(_RETRY_SECONDS)


if __name__ == "__main__":
    main()
