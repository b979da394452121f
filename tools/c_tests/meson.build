# Runs scenarios in a user's test program.  Only wavetank_check.h needs Check.
c_tests_lib = static_library('c_tests', 'by_hand.c', 'folder.c', 'host.c', 'report.c',
  'scenario.c', 'search.c', 'second_process.c', include_directories: root,
  link_with: [files_lib, outside_lib, run_lib])
c_tests_dep = declare_dependency(link_with: c_tests_lib, include_directories: root,
  dependencies: os_needs)
