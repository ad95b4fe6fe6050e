import pickle
import traceback
import unittest

import pawl


class Pickles(unittest.TestCase):
    def test_the_module_names_in_pickles_stay(self):
        modules = {
            "errors": [pawl.Failure, pawl.PawlError, pawl.Retry],
            "context": [pawl.Current, pawl.Operation],
            "find": [pawl.Found, pawl.Range],
            "limit": [pawl.Limit],
            "method": [pawl.Answer, pawl.Undo],
            "schedule": [pawl.Topic],
        }
        for module, classes in modules.items():
            for cls in classes:
                self.assertIs(pickle.loads(f"cpawl._{module}\n{cls.__name__}\n.".encode()), cls)
                self.assertIs(pickle.loads(pickle.dumps(cls)), cls)

    def test_the_names_of_errors_stay(self):
        self.assertEqual(traceback.format_exception_only(pawl.Failure("no")), ["pawl._errors.Failure: no\n"])
