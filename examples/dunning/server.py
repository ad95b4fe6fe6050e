"""Hosts the workflow of dunning.py, starts a run for each invoice, and receives the bank's webhook."""

import json
import os
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pawl
from dunning import Invoice, dunning


class Routes(BaseHTTPRequestHandler):
    def do_PUT(self) -> None:
        path, _, query = self.path.partition("?")
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        try:
            match path.split("/")[1:]:
                case ["invoices", id]:
                    run = pawl.start(dunning.ref(id), Invoice(**json.loads(body)))  # a second start finds the run
                    self.reply(200, run.result() if query == "wait" else "started")
                case ["invoices", id, "payments", payment]:
                    pawl.offer(dunning.ref(id), "paid", payment, key=payment)  # it may come early, or twice
                    self.reply(200, "received")
                case _:
                    self.reply(404, "no such route")
        except (TypeError, ValueError) as e:
            self.reply(400, str(e))
        except pawl.PawlException as e:
            self.reply(500, str(e))

    def reply(self, status: int, text: str) -> None:
        self.send_response(status)
        self.end_headers()
        self.wfile.write(f"{text}\n".encode())


if __name__ == "__main__":
    pawl.serve(dunning)
    server = ThreadingHTTPServer(("127.0.0.1", int(os.environ.get("PORT", "8097"))), Routes)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    print("ready", json.dumps({"pid": os.getpid(), "app": server.server_port}), flush=True)
    pawl.wait()
