os_needs = [dependency('dl'), dependency('threads')]
os_lib = static_library('os', 'os.c', include_directories: root, dependencies: os_needs)
os_dep = declare_dependency(link_with: os_lib, include_directories: root)
