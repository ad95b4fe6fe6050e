"""The engines of a sessionmaker of SQLAlchemy, which `binds=` or an own `get_bind` may choose for each model."""

from typing import Any

from .misuse import misuse


def main_engine(sessions: Any) -> Any:
    """Returns the engine on which the transactions of a sessionmaker hold their keys, or None."""
    if (engine := sessions.kw.get("bind")) is not None:
        return engine
    binds: dict[object, Any] = sessions.kw.get("binds") or {}
    return engines.pop() if len(engines := set(binds.values())) == 1 else None


def route_to_transaction(session: Any) -> None:
    """Makes a plain session use its connection wherever it would take another connection from the same engine."""
    connection, choose = session.bind, session.get_bind

    def get_bind(*args: Any, **kwargs: Any) -> Any:
        bind = choose(*args, **kwargs)
        if bind is connection or bind is connection.engine:
            return connection
        if not getattr(kwargs.get("clause"), "is_select", False):
            text = (
                f"the session of transact writes through a second engine, {bind.engine.url!r}. That write commits by "
                "itself, and a retry would repeat it: use a Database and a transact for each engine"
            )
            raise misuse("bad_method", text)
        return bind

    session.get_bind = get_bind
