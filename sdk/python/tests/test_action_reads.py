"""An action reads actors, indexes and logs, and changes nothing."""

import pawl
from pawl.testing import explore
from program import Program


class Diary(pawl.Actor, indexes=["pages"]):
    pages: int = 0
    lines: pawl.Log[str]

    def write(self, lines: int) -> None:
        self.pages += 1
        for n in range(lines):
            self.lines.append(str(n))

    @pawl.read_only
    def size(self) -> int:
        return self.pages

    def export(self) -> str:
        self.write(1)
        return pawl.act(self, "export", read_diary)

    async def export_in_run(self) -> str:
        self.write(1)
        return await export.ref("1")()


def read_diary(key: str) -> str:
    ann = Diary.ref("ann")
    return f"{ann.size()} {pawl.count(Diary, 'pages')} {list(pawl.read_log(ann.lines, 299))}"


@pawl.workflow
async def export() -> str:
    async def read(key: str) -> str:
        ann = Diary.ref("ann")
        entries = [entry async for entry in pawl.read_log(ann.lines)]
        return f"{await pawl.call(ann.size)} {await pawl.acount(Diary, 'pages')} {entries[298:]}"

    return await pawl.act("export", read)


@pawl.workflow
def meddle() -> list[str]:
    def attempts(key: str) -> list[str]:
        ann, errors = Diary.ref("ann"), []
        for change in (lambda: ann.write(1), lambda: pawl.follow(ann.lines)):
            try:
                change()
            except pawl.PawlError as e:
                errors.append(f"{e.code}: {e}")
        return errors

    pawl.append("begun")
    return pawl.act("meddle", attempts)


READ = "1 {1: 1} [(299, '298'), (300, '299')]"


class ActionReads(Program):
    def test_an_action_sees_only_committed_state_also_after_a_crash(self) -> None:
        for method in "export", "export_in_run":

            def scenario(method: str = method) -> None:
                Diary.ref("ann").write(300)
                self.assertEqual(pawl.start(getattr(Diary.ref("ann"), method)).result(), READ)

            self.assertTrue(explore([Diary, export], scenario, failures=1).complete)

    def test_an_action_changes_nothing(self) -> None:
        self.deploy(Diary, meddle)
        call, follow = meddle.ref("1")()
        self.assertRegex(call, 'read_only: .*write is called inside the action "meddle", and is not a read-only method')
        self.assertRegex(follow, "read_only: .*read a log with read_log")
        self.assertEqual(Diary.ref("ann").size(), 0)
        self.assertEqual(list(pawl.read_log(meddle.ref("1"))), [(1, "begun")])
