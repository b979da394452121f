# Runs scenarios in a user's test program.  Only wavetank_check.h needs Check.
c_tests_lib = static_library('c_tests', 'by_hand.c', 'folder.c', 'host.c', 'report.c',
  'scenario.c', 'search.c', 'second_process.c', include_directories: root,
  link_with: [files_lib, outside_lib, run_lib])
c_tests_dep = declare_dependency(link_with: c_tests_lib, include_directories: root,
  dependencies: os_needs)

# What libwavetank.a consists of, besides the joined simulator of a release build.
library_objects = has_profile ? [] : [sim_lib.extract_all_objects(recursive: false)]
foreach part : [lang_hot, scenario_lib, feature_lib, trace_hot_lib, trace_data_lib, trace_lib, run_lib,
    os_lib, outside_lib, files_lib, c_tests_lib]
  library_objects += part.extract_all_objects(recursive: false)
endforeach
# Whether tools/install/prefix_names can keep the library's inner names apart from the user's.
can_rename = (is_top and not meson.is_cross_build() and host_machine.system() == 'linux' and
  find_program('objcopy', required: false).found())
