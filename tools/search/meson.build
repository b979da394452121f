# The parts of `wavetank fuzz` and `wavetank shrink`.
