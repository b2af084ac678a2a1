"""Runs the command in its arguments, and terminates it when standard input closes.

`azimuth explore` does not watch its input, so without this script a search would outlive a pytest that was killed.
"""

from __future__ import annotations

import os
import subprocess
import sys
import threading
from collections.abc import Callable

if sys.platform == "win32":
    import ctypes

    def enter_job() -> Callable[[], object] | None:
        """Puts this process and its later descendants into a job object, and returns the function that ends them all.

        The command is a batch file, so terminating its own process would leave the search running.
        """
        kernel = ctypes.WinDLL("kernel32")
        kernel.CreateJobObjectW.restype = kernel.GetCurrentProcess.restype = ctypes.c_void_p
        job = ctypes.c_void_p(kernel.CreateJobObjectW(None, None))
        if not kernel.AssignProcessToJobObject(job, ctypes.c_void_p(kernel.GetCurrentProcess())):
            return None
        return lambda: kernel.TerminateJobObject(job, 1)

else:

    def enter_job() -> Callable[[], object] | None:
        return None


def main() -> int:
    terminate_job = enter_job()
    try:
        child = subprocess.Popen(sys.argv[1:], stdin=subprocess.DEVNULL)
    except OSError as error:
        print(f"{sys.argv[1]} cannot be run: {error.strerror}.", file=sys.stderr)
        return 2

    def terminate_after_input() -> None:
        os.read(0, 1)
        (terminate_job or child.terminate)()

    threading.Thread(target=terminate_after_input, daemon=True).start()
    return child.wait()


if __name__ == "__main__":
    sys.exit(main())
