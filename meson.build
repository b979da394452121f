project('wavetank', 'c',
  version: '0.2.0',
  license: 'Apache-2.0',
  meson_version: '>=1.0.0',
  default_options: ['c_std=c17', 'warning_level=2', 'buildtype=debugoptimized',
    'b_staticpic=false', # nothing here goes into a shared library
    'pkgconfig.relocatable=true'])

cc = meson.get_compiler('c')
add_project_arguments('-D_GNU_SOURCE', language: 'c')
add_project_arguments(cc.get_supported_arguments(
  '-Wconversion', '-Wshadow', '-Wstrict-prototypes', '-Wmissing-prototypes', '-Wswitch-enum',
  '-Wvla', '-Wwrite-strings', '-Wundef', '-Wformat=2', '-fno-common'), language: 'c')

# tools/fuzz builds every floor with what libFuzzer learns from, and links its main() in tests/.
fuzz = '-fsanitize=fuzzer-no-link' in get_option('c_args')

# The core and the simulator run millions of events a second: they are compiled for speed, and
# joined to one piece, so that the border between the two can be inlined across.
is_fast = get_option('buildtype') in ['debugoptimized', 'release']
fast_options = is_fast ? ['optimization=3'] : []
is_one = (is_fast and cc.get_id() == 'gcc' and not fuzz and not meson.is_cross_build() and
  get_option('b_sanitize') == 'none' and not get_option('b_coverage') and get_option('b_pgo') == 'off')
fast_args = is_one ? ['-flto=auto', '-ffat-lto-objects'] : []
# An event's values count only where its kind or a bit says so.  Once all is inlined gcc does not
# see that, and warns of values that nobody reads (valgrind and the sanitizers find none).
fast_args += cc.get_supported_arguments('-Wno-maybe-uninitialized')
if is_one
  add_project_link_arguments('-fno-lto', language: 'c')
endif
if is_one and not get_option('b_pie') # tables of jumps are quicker at fixed addresses
  add_project_arguments(cc.get_supported_arguments('-fno-pie'), language: 'c')
  add_project_link_arguments(cc.get_supported_link_arguments('-no-pie'), language: 'c')
endif

# With -Dc_args=-DRAFT_PLANTED_BUGS=0 the core has no bugs that could be planted (raft/bugs.h);
# what shows them is left out of the tests then.  raft/product builds the core alone like that,
# for others.
planted_bugs = '-DRAFT_PLANTED_BUGS=0' not in get_option('c_args')

fs = import('fs')
root = include_directories('.')
jansson = dependency('jansson')
python = import('python').find_installation() # that meson runs on

# Tests are found, not listed; a folder asks for its own: run_command(find_tests, PATTERN).
find_tests = [python, files('tests/found/found.py')]
check = dependency('check', required: false)
if not check.found()
  warning('Check is not installed (Debian: check): no unit test is built, and "meson test" fails')
endif

# Each folder is one static library that links only to those below it, so that an include
# that points up fails to link.
tap = ['CK_TAP_LOG_FILE_NAME=-', 'CK_VERBOSITY=silent', 'CK_DEFAULT_TIMEOUT=0']
# A test that hangs is ended by meson alone, after 30 seconds times this: no machine is so busy.
add_test_setup('patient', timeout_multiplier: 20, is_default: true)
subdir('raft')
subdir('sim')

# Before gcc compiles the two for people, clusters run for a moment in a program that counts which way
# each branch goes.  They are a fifth faster for that, since what runs often lies together.
rehearsal = []
if is_one
  counts = ['-dumpdir', 'profile/'] # where a program writes what it counted, and gcc looks for it
  counted = static_library('counted', raft_files, sim_files, include_directories: root,
    override_options: fast_options, c_args: counts + ['-fprofile-generate', '-Wno-maybe-uninitialized'])
  rehearse = executable('rehearse', 'bench/rehearse.c', 'bench/clusters.c',
    include_directories: root, link_with: counted, link_args: '-fprofile-generate')
  rehearsal = custom_target('rehearsal', output: 'rehearsal.h', capture: true,
    command: ['sh', '-c', 'rm -rf profile && exec "$0"', rehearse])
  fast_args += counts + ['-fprofile-use', '-fprofile-correction', '-Wno-missing-profile',
    '-Wno-error=coverage-mismatch',
    '-fprofile-partial-training'] # what did not run then may run often all the same
  # gcc would clear memory with an instruction that takes long to start.
  fast_args += cc.get_supported_arguments(
    '-mmemset-strategy=unrolled_loop:128:noalign,libcall:-1:noalign')
endif
raft_lib = static_library('raft', raft_files, rehearsal, include_directories: root,
  c_args: fast_args, override_options: fast_options)
raft_dep = declare_dependency(link_with: raft_lib, include_directories: root)
sim_files_lib = static_library(is_one ? 'sim_files' : 'sim', sim_files, rehearsal,
  include_directories: root, c_args: fast_args, override_options: fast_options, link_with: raft_lib)
sim_lib = sim_files_lib
if is_one
  # What an event runs through is as large as the processor's first cache for code: cut into pieces
  # it lies at places that collide there, now more and now less.
  sim_lib = static_library('sim', custom_target('in one piece', output: 'raft_and_sim.o',
    input: [raft_lib.extract_all_objects(recursive: false),
      sim_files_lib.extract_all_objects(recursive: false)],
    command: [cc.cmd_array(), '-r', '-O3', get_option('b_pie') ? '-fPIE' : '-fno-pie', '-flto',
      '-flto-partition=one', '-flinker-output=nolto-rel', '@INPUT@', '-o', '@OUTPUT@']))
endif
sim_dep = declare_dependency(link_with: sim_lib, include_directories: root)
subdir('raft/test')
subdir('sim/test')
subdir('sim/os')
subdir('sim/engines/outside')
subdir('scenarios')
subdir('features')
subdir('traces')
subdir('scenarios/run')
subdir('scenarios/search')
subdir('tools')

# The program stands at build/wavetank; scripts, tests and people rely on that.
wavetank = executable('wavetank', tools_files, include_directories: root,
  dependencies: [search_dep, orders_dep, run_dep, scenario_dep, feature_dep, trace_dep,
    outside_dep, sim_dep, jansson],
  install: true)

# Installed, it finds its features by the way from its own folder (tools/load_features.c), and the
# scenarios that show them beside those; so this is no matter of --datadir.
install_subdir('features', install_dir: 'share/wavetank', exclude_directories: 'test',
  exclude_files: ['meson.build', 'feature.h', 'registry.h'] + feature_sources)
install_subdir('scenarios', install_dir: 'share/wavetank',
  exclude_directories: ['lang', 'run', 'search'],
  exclude_files: 'meson.build')

# What a Raft of one's own needs to be built: the interface, and starting points for some languages.
install_headers('sim/engine.h', 'sim/engine_layout.h',
  'sim/outbox.h', 'sim/types.h', 'sim/base/arena.h',
  'sim/base/hints.h', 'sim/base/pool.h', subdir: 'wavetank', preserve_path: true)
import('pkgconfig').generate(name: 'wavetank', subdirs: 'wavetank',
  description: 'Interface for a Raft of your own in the simulator')
install_subdir('sim/engines/new', install_dir: 'share/wavetank/engines',
  exclude_directories: ['java/classes', 'python/__pycache__', 'rust/target'])

# So does a page: what it runs scenarios with, if ./tools/page has built it, and the exercises.
install_subdir('docs/exercises', install_dir: 'share/wavetank',
  exclude_files: ['README.md', 'solutions.md'])
meson.add_install_script('sh', '-c',
  'test ! -f "$1" || install -Dm644 "$1" "$MESON_INSTALL_DESTDIR_PREFIX/share/wavetank/wavetank.wasm"',
  'sh', meson.current_build_dir() / 'tools/web/wavetank.wasm')

# C-Raft as a plug-in, build/craft.so, where Debian's libraft-dev is installed.
craft_dep = dependency('raft', version: ['>=0.15', '<0.16'], required: false)
craft = []
if craft_dep.found() and not meson.is_cross_build()
  craft += shared_module('craft', 'sim/engines/craft/craft.c', 'sim/engines/craft/entries.c',
    'sim/engines/craft/messages.c', 'sim/engines/craft/storage.c', include_directories: root,
    dependencies: craft_dep, name_prefix: '', c_args: '-fPIC', link_args: '-shared')
endif

subdir('tests')
subdir('docs')
subdir('bench')
