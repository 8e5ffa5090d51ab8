#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""receivers.py ADDRESS DIRECTORY: an SMTP server (aiosmtpd) on port 2525, and a webhook on port 8080.

Each message becomes a line of JSON in DIRECTORY/mail or DIRECTORY/webhook. While DIRECTORY/refuse
exists, both answer with a temporary error. DIRECTORY/ready exists once they listen."""
import email
import email.policy
import json
import sys
import time
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

from aiosmtpd.controller import Controller

ADDRESS, DIRECTORY = sys.argv[1], Path(sys.argv[2])


def store(channel, message):
    if (DIRECTORY / "refuse").exists():
        return False
    with open(DIRECTORY / channel, "a", encoding="utf-8") as file:
        print(json.dumps({**message, "received": time.time()}, ensure_ascii=False), file=file)
    return True


class Mail:
    async def handle_DATA(self, server, session, envelope):
        mail = email.message_from_bytes(envelope.content, policy=email.policy.SMTP)
        message = {"subject": mail["Subject"], "text": mail.get_content(), "from": envelope.mail_from,
                   "to": envelope.rcpt_tos, "defects": len(mail.defects), "greeting": session.host_name}
        return "250 OK" if store("mail", message) else "451 try again later"


class Webhook(BaseHTTPRequestHandler):
    def do_POST(self):
        message = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if self.path == "/moved":
            self.send_response(302)
        else:
            self.send_response(200 if store("webhook", {**message, "path": self.path}) else 503)
        self.end_headers()


Controller(Mail(), hostname=ADDRESS, port=2525, server_hostname="mail.example.org", ready_timeout=60).start()
server = HTTPServer((ADDRESS, 8080), Webhook)
(DIRECTORY / "ready").touch()
server.serve_forever()
