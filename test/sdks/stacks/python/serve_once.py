"""Runs a server for one request. FD in its command stands for a listening socket."""

import socket
import subprocess
import sys
from http.client import HTTPConnection

with socket.create_server(("127.0.0.1", 0)) as listener:
    command = [word.replace("FD", str(listener.fileno())) for word in sys.argv[1:]]
    server = subprocess.Popen(command, pass_fds=[listener.fileno()])
    connection = HTTPConnection(*listener.getsockname())
try:
    connection.request("GET", "/")
    sys.exit(connection.getresponse().status != 200)
finally:
    server.terminate()
    server.wait()
