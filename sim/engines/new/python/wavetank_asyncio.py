"""Stands for the binding's module of this name in Wavetank's own tree, as wavetank.py does."""

from wavetank._manual_loop import Loop

__all__ = ["Loop"]
