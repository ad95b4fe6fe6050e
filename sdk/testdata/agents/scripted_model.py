"""A server for chat completions and responses that plays the replies of a test, and the shop that the tools call."""

import json
import queue
import threading
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

PATIENCE = 240  # seconds; a wait ends at its event
UNANSWERED = "Never answer this."  # a prompt that takes no reply, since it may arrive after the end of its test


class Reply:
    """A text and tool calls. Other ends than the default: "cut", "error", "hold" and any finish reason."""

    def __init__(self, text="", *tools, end=None):
        self.text, self.tools, self.end = text, tools, end or ("tool_calls" if tools else "stop")


class Status:
    """An error. Without a code the server closes the connection."""

    def __init__(self, code, error=None, **headers):
        self.code, self.error, self.headers = code, error, headers


class Server(ThreadingHTTPServer):
    def __init__(self, handler=None):
        super().__init__(("127.0.0.1", 0), handler or Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.play()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def play(self, *replies, **tools):
        """Sets the model's next replies, and what happens to the first requests of each tool: "hold", "drop" or "fail"."""
        self.replies, self.fates = list(replies), tools
        self.requests, self.tool_calls, self.held = [], [], queue.Queue()

    def keys(self, tool):
        return [key for name, key in self.tool_calls if name == tool]


def environment(server):
    """Returns the variables by which the frameworks use the server, and nothing else on the network."""
    return {
        "OPENAI_BASE_URL": server.url + "/v1",
        "OPENAI_API_KEY": "none",
        "OPENAI_AGENTS_DISABLE_TRACING": "1",
        "PYDANTIC_AI_NO_BANNER": "1",
        "PYDANTIC_AI_NO_VERSION_CHECK": "1",
    }


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        with suppress(ConnectionError):  # the client was killed
            self.tool(body) if self.path == "/tool" else self.model(body)

    def begin(self, code=200, kind="application/json", **headers):
        self.send_response(code)
        for name, value in {"Content-Type": kind, **headers}.items():
            self.send_header(name.replace("_", "-"), value)
        self.end_headers()

    def hold(self, what):
        """Answers no further until the client goes away."""
        self.server.held.put(what)
        self.rfile.read(1)

    def tool(self, body):
        name = body["tool"]
        self.server.tool_calls.append((name, body["key"]))
        fate = (self.server.fates.get(name) or [None]).pop(0)
        if fate == "hold":
            self.hold(name)
        elif fate != "drop":
            self.begin()
            self.wfile.write(json.dumps("fail" if fate else f"{name} is done").encode())

    def model(self, body):
        if UNANSWERED in str(body):
            return self.rfile.read(1)
        self.server.requests.append(body | {"retry": self.headers.get("x-stainless-retry-count", "0")})
        self.reply(body, self.server.replies.pop(0) if self.server.replies else Status(400))

    def reply(self, body, reply):
        if isinstance(reply, Reply):
            self.response(body, reply) if self.path.endswith("/responses") else self.completion(body, reply)
        elif reply.code:
            self.begin(reply.code, **reply.headers)
            error = {"message": f"scripted {reply.code}", "type": reply.error, "code": reply.error}
            self.wfile.write(json.dumps({"error": error}).encode())

    def send(self, **members):
        self.wfile.write(f"data: {json.dumps(members)}\n\n".encode())

    def response(self, body, reply):
        n, text = len(self.server.requests), {"type": "output_text", "text": reply.text, "annotations": []}
        message = {"type": "message", "id": f"msg_{n}", "role": "assistant", "status": "completed", "content": [text]}
        call = {"type": "function_call", "arguments": '{"order":17}', "status": "completed"}
        output = [message] + [call | {"id": f"fc_{n}{t}", "call_id": f"call_{n}{t}", "name": t} for t in reply.tools]
        usage = {"input_tokens": 3, "output_tokens": 2, "total_tokens": 5}
        about = {"id": f"resp_{n}", "object": "response", "created_at": 1, "model": "scripted", "output": []}
        whole = about | {"status": "completed", "output": output, "usage": usage}
        if not body.get("stream"):
            self.begin()
            return self.wfile.write(json.dumps(whole).encode())
        self.begin(kind="text/event-stream")
        self.send(type="response.created", response=about | {"status": "in_progress"})
        for index, item in enumerate(output):
            self.send(type="response.output_item.added", output_index=index, item=item | {"content": []})
            if item is message:
                place = {"item_id": item["id"], "output_index": index, "content_index": 0}
                self.send(type="response.output_text.delta", delta=reply.text, **place)
            self.send(type="response.output_item.done", output_index=index, item=item)
        if reply.end == "error":
            error = {"code": "server_error", "message": "the server had an error"}
            self.send(type="response.failed", sequence_number=9, response=about | {"status": "failed", "error": error})
        elif reply.end != "cut":
            self.send(type="response.completed", response=whole)

    def completion(self, body, reply):
        calls = [
            {
                "index": n,
                "id": f"call_{len(body['messages'])}_{n}",
                "type": "function",
                "function": {"name": name, "arguments": arguments or '{"order":17}'},
            }
            for n, (name, _, arguments) in enumerate(tool.partition("=") for tool in reply.tools)
        ]
        about = {"id": "chat", "created": 1, "model": "scripted"}
        if not body.get("stream"):
            self.begin()
            message = {"role": "assistant", "content": reply.text, "tool_calls": calls}
            about["usage"] = {"prompt_tokens": 3, "completion_tokens": 2, "total_tokens": 5}
            choice = {"index": 0, "message": message, "finish_reason": reply.end}
            return self.wfile.write(json.dumps(about | {"object": "chat.completion", "choices": [choice]}).encode())

        def chunk(delta, reason=None):
            choices = [{"index": 0, "delta": delta, "finish_reason": reason}]
            self.send(**about, object="chat.completion.chunk", choices=choices)

        self.begin(kind="text/event-stream")
        for word in reply.text.replace(" ", " \0").split("\0"):
            chunk({"content": word})
        for call in calls:
            chunk({"tool_calls": [call]})
        if reply.end == "hold":
            self.hold("model")
        elif reply.end == "error":
            self.send(error={"message": "the server had an error", "type": "server_error"})
        elif reply.end != "cut":
            chunk({}, reply.end)
            self.wfile.write(b"data: [DONE]\n\n")

    def log_message(self, *args):
        pass
