# The compiler's warnings and levels of optimization, for the whole tree.
cc = meson.get_compiler('c')
if cc.get_id() == 'gcc' and cc.version().version_compare('<16')
  error('Wavetank needs GCC 16, and this build folder has @0@; see docs/tutorial/install.md'.format(cc.version()))
endif
# The project's c_std=c2x is C23, for which Meson has no other name before 1.4.
add_project_arguments('-D_GNU_SOURCE',
  '-Wconversion', '-Wshadow', '-Wstrict-prototypes', '-Wmissing-prototypes', '-Wswitch-enum',
  '-Wvla', '-Wwrite-strings', '-Wundef', '-Wformat=2', '-Wno-missing-braces', language: 'c')
if cc.get_id() == 'clang' # unlike gcc, it also warns about rows such as {"name", .field = 1}
  add_project_arguments('-Wno-missing-field-initializers', language: 'c')
endif
# The libraries must link into position-independent programs.  Most compilers default to that.
if cc.get_define('__PIC__') == '' and not get_option('b_staticpic')
  add_project_arguments('-fPIE', language: 'c')
endif

# With -Dc_args=-DRAFT_PLANTED_BUGS=0 the core has no bugs that could be planted (raft/bugs.h);
# what shows them is left out of the tests then.  raft/product builds the core alone like that,
# for others.
planted_bugs = '-DRAFT_PLANTED_BUGS=0' not in get_option('c_args')
# The simulator has its own copy of the core, so that it links with any Raft (raft/private_names.h).
private_names = ['-DRAFT_PRIVATE_NAMES']
# An event's values count only where its kind or a bit says so.  Once all is inlined gcc does not
# see that, and warns of values that nothing reads (valgrind and the sanitizers find none).
core_args = cc.get_id() == 'gcc' ? ['-Wno-maybe-uninitialized'] : []

# tools/fuzz builds every folder with what libFuzzer learns from, and links its main() in tests/.
fuzz = '-fsanitize=fuzzer-no-link' in get_option('c_args')
has_sanitizers = get_option('b_sanitize') != 'none'
# With sanitizers, fixed addresses save a fifth of the start of each process that a test runs.
if has_sanitizers and is_top and not fuzz and not get_option('b_pie')
  add_project_link_arguments(cc.get_supported_link_arguments('-no-pie'), language: 'c')
endif

# The core and the simulator run millions of events a second.
is_fast = get_option('buildtype') == 'release' and not has_sanitizers
fast_options = is_fast ? ['optimization=3'] : []
# tools/demo builds with -Og, which compiles twice as fast as -O2.  Only the simulator, the host, the
# search with its part of the interpreter, the writers of traces and the rules of safety get -O2,
# which makes them 1.6 times as fast.
# Any other level applies to all files.
hot_options = []
if '-DWAVETANK_OPTIMIZE_HOT_CODE' in get_option('c_args') and get_option('optimization') == 'g'
  hot_options = ['optimization=2']
endif
# Optimizing a unit test takes far longer than running it.  The libraries under test stay optimized.
test_options = ['optimization=0']

# Whether bench/profile builds the simulator.  If the user asks for link-time optimization or for a
# profile, Meson does that instead.
has_lto = get_option('b_lto') or ' '.join(get_option('c_args')).contains('-flto')
has_profile = (is_fast and is_top and cc.get_id() == 'gcc' and host_machine.system() == 'linux' and
  not meson.is_cross_build() and not has_lto and get_option('b_pgo') == 'off' and not fuzz and
  not get_option('b_coverage'))
if has_profile
  add_project_link_arguments('-fno-lto', language: 'c')
endif
