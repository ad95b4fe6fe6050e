"""The kinds of mistakes, and the functions that make them."""

import enum
import functools
import random
import re
from typing import Any


class Kind(enum.Enum):
    """Each value is the text of a finding."""

    CLOCK = "reads the clock with {}: write pawl.now()"
    RANDOM = "takes a random value from {}: write pawl.random(), or make the value in an action"
    UUID = "makes an id with {}: write pawl.uuid()"
    ORDER = "depends on the order of the set {0}, which differs between processes: write sorted({0})"
    TIMER = "waits with {}, which starts again in each replay: write pawl.sleep(name, duration)"
    THREAD = "uses a thread with {}: move the work into actions, which asyncio.gather runs side by side"
    NETWORK = "uses the network with {}: move the call into an action, as in pawl.act_on(name, function, input)"
    DATABASE = "uses a database with {}: move the query into an action, or into transact_on of a pawl.Database"

    @property
    def leaves_process(self) -> bool:
        """Reports whether the mistake also counts deep in a library. A clock or an id there is the library's own."""
        return self in (Kind.NETWORK, Kind.DATABASE)


# A function has the name module.function, without its class.
_FUNCTIONS = {
    Kind.CLOCK: (
        r"time\.(time|monotonic|perf_counter|process_time|thread_time|clock_gettime)(_ns)?",
        r"(datetime|django\.utils\.timezone|freezegun\.api|(arrow|pendulum)\b.*)\.(now|utcnow|today)",
        r"asyncio\.base_events\.time",
    ),
    Kind.RANDOM: (
        r"(posix|nt)\.(urandom|getrandom)",
        r"secrets\.(token_\w+|randbelow)",
        r"django\.utils\.crypto\.get_random_string",
    ),
    Kind.UUID: (r"uuid\.uuid[1467]",),
    Kind.TIMER: (r"(time|asyncio\.tasks|anyio\b.*)\.sleep", r"asyncio\.base_events\.call_(later|at)"),
    Kind.THREAD: (
        r"(threading|multiprocessing\.process)\.start",
        r"concurrent\.futures\..*\.(submit|map)",
        r"asyncio\..*\.(to_thread|run_in_executor)",
        r"asgiref\.sync\.(sync_to_async|__call__)",
    ),
    Kind.NETWORK: (
        r"(httpx2?\._(api|client)|requests\.(api|sessions)|aiohttp\.client)\.(get|head|post|put|patch|delete|_?request)",
        r"(httpx2?\._client|requests\.sessions)\.send",
        r"urllib\.request\.urlopen",
        r"ssl\.(send|sendall|write)",
        r"(socket|asyncio\.base_events)\.(create_connection|getaddrinfo)",
        r"grpc\.(aio\.)?_channel\.__call__",
    ),
    Kind.DATABASE: (
        r"(sqlite3|aiosqlite|psycopg2?|asyncpg|pymysql|MySQLdb|sqlalchemy|django\.db\.backends)\b.*\.execute(many|script)?",
        r"asyncpg\..*\.fetch(row|val)?",
        r"django\.db\.models\.(query|base)\.a(get|first|last|count|exists|create|save|update|delete)",
        r"redis\..*\.execute_command",
    ),
}

# These are mistakes only without an argument, which would be a time or a seed.
WITHOUT_ARGUMENTS = {
    **dict.fromkeys(("time.gmtime", "time.localtime", "time.ctime", "time.asctime"), Kind.CLOCK),
    **dict.fromkeys(("django.utils.timezone.localtime", "django.utils.timezone.localdate"), Kind.CLOCK),
    "random.Random": Kind.RANDOM,
}


@functools.cache
def kind_of(module: str, function: str) -> Kind | None:
    name = f"{module}.{function}"
    return next((kind for kind, patterns in _FUNCTIONS.items() if re.fullmatch("|".join(patterns), name)), None)


def is_unseeded(generator: object) -> bool:
    """A generator of the application may have its seed from `pawl.random`."""
    return generator is vars(random)["_inst"] or type(generator) is random.SystemRandom


def module_of(function: Any) -> str:
    """Returns the module of a function. A built-in method has it only in its class."""
    if function.__module__:
        return str(function.__module__)
    owner: Any = getattr(function, "__self__", None)
    return str((owner if issubclass(type(owner), type) else type(owner)).__module__)
