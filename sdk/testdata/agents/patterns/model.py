"""A model whose prompt is its script, so that parallel and nested runs need no order.

"find refund | say Done." calls two tools and then answers. A tool may have arguments, as in find={"order":1}. The turn
"fail 400" is an error. The model "broken" rejects every request.
"""

import json

from scripted_model import Handler, Reply, Server, Status


def text_of(content):
    return "".join(part.get("text", "") for part in content) if isinstance(content, list) else content or ""


class Model(Server):
    def __init__(self):
        super().__init__(PromptHandler)


class PromptHandler(Handler):
    def do_GET(self):
        """Returns the requests since the last GET."""
        requests, self.server.requests = self.server.requests, []
        self.begin()
        self.wfile.write(json.dumps(requests).encode())

    def model(self, body):
        messages = body["messages"]
        begin = max(i for i, m in enumerate(messages) if m["role"] == "user" and "|" in text_of(m["content"]))
        turns = text_of(messages[begin]["content"]).strip("| ").split(" | ")
        turn = turns[min(sum(m["role"] == "assistant" for m in messages[begin:]), len(turns) - 1)]
        word, _, rest = ("fail 400" if body["model"] == "broken" else turn).partition(" ")
        self.server.requests.append(json.dumps(body, sort_keys=True))
        if word == "fail":
            return self.reply(body, Status(int(rest)))
        self.reply(body, Reply(rest) if word == "say" else Reply("", *turn.split()))
