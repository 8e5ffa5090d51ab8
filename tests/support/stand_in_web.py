# SPDX-License-Identifier: GPL-2.0-or-later
"""stand_in_web: the web server of a stand-in VM (stand-in-domain). It answers with the VM's name, /missing with
404, and closes the connection at every second /close. It prints its pid, and forks.
usage: stand_in_web.py NAME"""
import os
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from socketserver import TCPServer

SECONDS = 0.05  # for a response: this limits the load of a test, and keeps requests in progress


class Page(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    has_answered = False

    def do_GET(self) -> None:
        time.sleep(SECONDS)
        if self.path == "/close" and self.has_answered:
            self.close_connection = True
            return
        self.has_answered = True
        self.send_response(404 if self.path == "/missing" else 200)
        self.send_header("Content-Length", str(len(sys.argv[1])))
        if self.close_connection:
            self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(sys.argv[1].encode())


class Server(ThreadingHTTPServer):
    request_queue_size = 128
    server_bind = TCPServer.server_bind  # without a DNS query


def main() -> None:
    server = Server(("", 80), Page)
    pid = os.fork()
    if pid:
        print(pid)
        return
    os.setsid()
    for descriptor in 0, 1, 2:
        os.dup2(os.open(os.devnull, os.O_RDWR), descriptor)
    server.serve_forever()


if __name__ == "__main__":
    main()
