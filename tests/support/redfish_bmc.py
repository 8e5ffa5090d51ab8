#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""redfish_bmc.py ADDRESS PORT DIRECTORY [CHASSIS-COMMAND...]: a simulated BMC with Redfish.

It has the accounts "cluster" (pass-w0rd), which may switch the power, and "guest" (guest-w0rd).
Each request reads the files in DIRECTORY again:
    key.pem      its key and certificate
    vendor       a name from VENDORS
    power        its PowerState, unless a command as tests/lab/chassis.py has the power
    uuid         its system's UUID
and the faults:
    hung         it completes the handshake and never answers
    slow         seconds for each request with a login
    unavailable  how many requests with a login still get 503
    busy         how many resets still get 503
    stubborn     it accepts a reset and does nothing
    raced        somebody else switches the power just before the next reset
    refusing     how many resets still get the vendor's reply for a wrong state
    types        the reset types that it lists
    systems      the name of a second system
    redirect     the target of a redirect for the system
    link         the system's link in the collection
    padding      the size of an extra string in the system
It appends to "requests" (method, path, user) and "resets", and creates "ready".

The common behaviour follows the DMTF's schemas and privilege registry. The differences are from:
    idrac       NVIDIA/libredfish's mockups; openstack-k8s-operators/infra-operator#434 (204, 409);
                ironcore-dev/metal-operator#170 (503); stmcginnis/gofish#510 (412)
    ilo4, ilo5  HewlettPackard/ilo-rest-api-docs (308, privileges); goldyfruit/ansible-ilo#1 (200, 400)
    xclarity    libredfish's mockups; Lenovo's XCC REST API guide (custom roles)
    supermicro  libredfish's mockups (ActionInfo); metal-stack/go-hal#57 (byte order of the UUID)
    openbmc     openbmc/bmcweb's source (ActionInfo, PoweringOff, 403 without a body, own account only)
    ami         Lenovo's TSM API guide (202 with a task)
"""
import base64
import json
import ssl
import subprocess
import sys
import time
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from socketserver import TCPServer

ADDRESS, PORT, DIRECTORY, CHASSIS = sys.argv[1], int(sys.argv[2]), Path(sys.argv[3]), sys.argv[4:]
ROOT = "/redfish/v1"
ACCOUNTS, ROLES = f"{ROOT}/AccountService/Accounts", f"{ROOT}/AccountService/Roles"
PASSWORDS = {"cluster": "pass-w0rd", "guest": "guest-w0rd"}
USERS = {"1": "", "2": "root", "3": "cluster", "4": "guest"}
TYPES = "On ForceOff GracefulShutdown ForceRestart"
VENDORS = {
    "dmtf": {"system": "1", "types": f"{TYPES} Nmi"},
    "idrac": {"system": "System.Embedded.1", "types": f"{TYPES} PushPowerButton Nmi PowerCycle", "conflict": 409},
    "ilo4": {"system": "1", "types": f"{TYPES} PushPowerButton Nmi", "done": 200, "conflict": 400, "oem": "Hp"},
    "ilo5": {"system": "1", "types": f"{TYPES} PushPowerButton Nmi", "done": 200, "conflict": 400, "oem": "Hpe"},
    "xclarity": {"system": "1", "types": f"{TYPES} ForceOn Nmi"},
    "supermicro": {"system": "1", "types": f"{TYPES} ForceOn Nmi PowerCycle", "done": 200, "info": True},
    "openbmc": {"system": "system", "types": f"{TYPES} ForceOn Nmi PowerCycle", "done": 200, "info": True},
    "ami": {"system": "Self", "types": TYPES, "done": 202, "info": True},
}


def read(name, default=""):
    path = DIRECTORY / name
    return path.read_text().strip() if path.exists() else default


def append(name, *words):
    with open(DIRECTORY / name, "a", encoding="utf-8") as file:
        print(*words, file=file)


def count_down(name):
    left = int(read(name, "0"))
    if left:
        (DIRECTORY / name).write_text(str(left - 1))
    return left > 0


def link(path):
    return {"@odata.id": path}


def collection(paths):
    return {"Members@odata.count": len(paths), "Members": [link(path) for path in paths]}


def message(identifier, text=None):
    details = {"MessageId": identifier, "Message": text} if text else {"MessageID": identifier}
    return {"error": {"code": "Base.1.0.GeneralError", "message": "See ExtendedInfo.", "@Message.ExtendedInfo": [details]}}


def get_power():
    if CHASSIS:
        return "On" if b"power:1" in subprocess.check_output([*CHASSIS, "get", "power"]) else "Off"
    return read("power", "On")


def set_power(state):
    if CHASSIS:
        subprocess.run([*CHASSIS, "set", "power", str(int(state == "On"))], check=True)
    else:
        (DIRECTORY / "power").write_text(state + "\n")


class Bmc(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_message(self, *words):
        pass

    def reply(self, status, body=None, **headers):
        text = json.dumps(body).encode() if body is not None else b""
        self.send_response(status)
        for name, value in {"Content-Type": "application/json", "Content-Length": len(text), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(text)

    def forbid(self):
        self.reply(403, None if self.name == "openbmc" else message("Base.1.0.InsufficientPrivilege", "Not permitted."))

    def admit(self):
        """False if the request has had its reply."""
        self.name = read("vendor", "dmtf")
        self.vendor = VENDORS[self.name]
        self.system = f"{ROOT}/Systems/{self.vendor['system']}"
        self.resource = self.path.rstrip("/")
        login = base64.b64decode(self.headers.get("Authorization", "")[len("Basic "):]).decode()
        self.user, _, password = login.partition(":")
        append("requests", self.command, self.path, self.user or "-")
        while (DIRECTORY / "hung").exists():
            time.sleep(0.05)
        if self.name == "ilo4" and not self.path.endswith("/"):
            return self.reply(308, Location=self.path + "/")
        if self.resource == ROOT:
            return True
        time.sleep(float(read("slow", "0")))
        if PASSWORDS.get(self.user) != password:  # the message is that of a careless BMC
            return self.reply(401, message("Base.1.0.NoValidSession", f"No login with {login}."))
        if count_down("unavailable"):
            return self.reply(503, message("IDRAC.2.8.SYS518", "Not ready."), **{"Retry-After": "1"})
        return True

    def types(self):
        return read("types", self.vendor["types"]).split()

    def describe_system(self):
        action = {"target": f"{self.system}/Actions/ComputerSystem.Reset"}
        if self.vendor.get("info"):
            action["@Redfish.ActionInfo"] = f"{self.system}/ResetActionInfo"
        else:
            action["ResetType@Redfish.AllowableValues"] = self.types()
        power = get_power()
        if power == "PoweringOff" and not (DIRECTORY / "stubborn").exists():
            set_power("Off")
        identity = uuid.UUID(read("uuid", "4c4c4544-0047-3510-8031-b7c04f4e3132"))
        if self.name == "supermicro":
            identity = str(uuid.UUID(bytes=identity.bytes_le)).upper()
        return {"@odata.id": self.system, "PowerState": power or None, "UUID": str(identity),
                "Description": "x" * int(read("padding", "0")), "Actions": {"#ComputerSystem.Reset": action}}

    def describe_account(self, user):
        role = "Operator" if user == "cluster" or "oem" in self.vendor else "ReadOnly"
        if self.name == "xclarity":
            role = f"Custom-{user}"
        account = {"UserName": user}
        if self.name != "ilo4":
            account.update(RoleId=role, Links={"Role": link(f"{ROLES}/{role}")})
        if "oem" in self.vendor:
            account["Oem"] = {self.vendor["oem"]: {"Privileges": {"VirtualPowerAndResetPriv": user == "cluster"}}}
        return account

    def resources(self):
        systems = [read("link", self.system), *(f"{ROOT}/Systems/{name}" for name in read("systems").split())]
        users = {number: user for number, user in USERS.items() if self.name != "openbmc" or user == self.user}
        return {
            ROOT: {"RedfishVersion": "1.6.0", "Systems": link(f"{ROOT}/Systems"), "AccountService": link(f"{ROOT}/AccountService")},
            f"{ROOT}/Systems": collection(systems),
            **{path: {"@odata.id": path, "PowerState": "Off"} for path in systems[1:]},
            f"{self.system}/ResetActionInfo": {"Parameters": [{"Name": "ResetType", "AllowableValues": self.types()}]},
            f"{ROOT}/AccountService": {"Accounts": link(ACCOUNTS)},
            ACCOUNTS: collection([f"{ACCOUNTS}/{number}" for number in users]),
            **{f"{ACCOUNTS}/{number}": self.describe_account(user) for number, user in users.items()},
            f"{ROLES}/Operator": {"AssignedPrivileges": ["Login", "ConfigureSelf", "ConfigureComponents"]},
            f"{ROLES}/ReadOnly": {"AssignedPrivileges": ["Login", "ConfigureSelf"]},
            f"{ROLES}/Custom-cluster": {"AssignedPrivileges": ["Login"], "OemPrivileges": ["RemoteServerPowerRestartAccess"]},
            f"{ROLES}/Custom-guest": {"AssignedPrivileges": ["Login"], "OemPrivileges": ["RemoteConsoleAccess"]},
        }

    def do_GET(self):
        if not self.admit():
            return None
        if self.resource == self.system:
            return self.reply(307, Location=read("redirect")) if read("redirect") else self.reply(200, self.describe_system())
        body = self.resources().get(self.resource)
        if body is None:
            return self.reply(404, message("Base.1.0.ResourceMissingAtURI", "No such resource."))
        return self.forbid() if body.get("UserName", self.user) != self.user else self.reply(200, body)

    def reset(self, kind):
        wanted = {"On": "On", "ForceOn": "On", "ForceOff": "Off"}.get(kind)
        if count_down("busy"):
            return self.reply(503)
        if count_down("raced"):
            set_power(wanted)
        if "conflict" in self.vendor and (count_down("refusing") or wanted == get_power()):
            if self.vendor["conflict"] == 409:
                return self.reply(409, message("IDRAC.2.8.PSU502", f"Server is already powered {wanted.upper()}."))
            return self.reply(400, message("iLO.0.10.InvalidOperationForSystemState"))
        append("resets", kind)
        if wanted and not (DIRECTORY / "stubborn").exists():
            set_power("PoweringOff" if wanted == "Off" and self.name == "openbmc" else wanted)
        status = self.vendor.get("done", 204)
        return self.reply(status, {200: message("Base.0.10.Success"), 202: {"TaskState": "New"}}.get(status))

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if not self.admit():
            return None
        if self.resource != f"{self.system}/Actions/ComputerSystem.Reset":
            return self.reply(405)
        if self.user != "cluster":
            return self.forbid()
        if "If-Match" in self.headers:
            return self.reply(412)
        kind = json.loads(body).get("ResetType")
        if self.headers["Content-Type"] != "application/json" or kind not in self.types():
            return self.reply(400, message("Base.1.0.ActionParameterNotSupported", "Unknown reset type."))
        return self.reset(kind)


class Server(ThreadingHTTPServer):
    def server_bind(self):  # without the look-up of its own name
        TCPServer.server_bind(self)

    def finish_request(self, request, client_address):
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(DIRECTORY / "key.pem")
        try:
            with tls.wrap_socket(request, server_side=True) as connection:
                Bmc(connection, client_address, self)
        except OSError:  # the client has refused the certificate, or has given up
            pass


if __name__ == "__main__":
    server = Server((ADDRESS, PORT), Bmc)
    (DIRECTORY / "ready").touch()
    server.serve_forever()
