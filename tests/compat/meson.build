# What was written against a released state still works.
