"""Runs the command in its arguments, and terminates it when standard input closes.

`azimuth explore` does not watch its input, so without this script a search would outlive a pytest that was killed.
"""

import os
import subprocess
import sys
import threading


def main() -> int:
    try:
        child = subprocess.Popen(sys.argv[1:], stdin=subprocess.DEVNULL)
    except OSError as error:
        print(f"{sys.argv[1]} cannot be run: {error.strerror}.", file=sys.stderr)
        return 2

    def terminate_after_input() -> None:
        os.read(0, 1)
        if os.name == "nt":
            # The command is a batch file, and terminating it would leave the search running.
            subprocess.run(["taskkill", "/T", "/F", "/PID", str(child.pid)], capture_output=True, check=False)
        child.terminate()

    threading.Thread(target=terminate_after_input, daemon=True).start()
    return child.wait()


if __name__ == "__main__":
    sys.exit(main())
