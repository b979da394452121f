"""Stands for the binding in Wavetank's own tree. `wavetank new` writes the package in its place."""

import importlib.util
import os
import sys

_path = os.path.join(os.path.dirname(__file__), "../../sdk/python/wavetank/__init__.py")
_spec = importlib.util.spec_from_file_location(__name__, os.path.realpath(_path))
assert _spec and _spec.loader
sys.modules[__name__] = importlib.util.module_from_spec(_spec)
_spec.loader.exec_module(sys.modules[__name__])
