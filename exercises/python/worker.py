"""The protocol between the grader and a program: one request on each line of input, and one reply for each."""

import sys
import traceback
from collections.abc import Callable


def serve(**handlers: Callable[..., str]) -> None:
    """Passes the words of each request to the handler that its first word names. An exception becomes "error"."""
    print("ready", flush=True)
    for line in sys.stdin:
        name, *words = line.split()
        try:
            reply = handlers[name](*words)
        except Exception as error:
            traceback.print_exc(limit=2, chain=False)
            reply = f"error {type(error).__name__}"
        print("reply", reply, flush=True)
