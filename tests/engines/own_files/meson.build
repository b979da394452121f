# A library in C with its own files.  Apple's linker has no --wrap.
wrapped_syncs = '-Wl,--wrap=fsync,--wrap=fdatasync'
own_files_engines = []
if meson.get_compiler('c').has_link_argument(wrapped_syncs)
  own_files_engines += shared_module('own_files', 'adapter.c', 'store.c',
    '../../../sim/engines/new/c/raft.c', include_directories: root, name_prefix: '',
    c_args: '-fPIC', link_args: ['-shared', wrapped_syncs], build_by_default: false)
  own_files_engines += shared_module('ways', 'adapter.c', 'ways/way_store.c',
    'ways/other_syncs.c', '../../../sim/engines/new/c/raft.c', include_directories: root,
    name_prefix: '', c_args: '-fPIC', build_by_default: false,
    link_args: ['-shared', wrapped_syncs, '-Wl,--wrap=write,--wrap=msync'])
  own_files_engines += shared_module('orders', 'orders/order_store.c',
    '../../../sim/engines/new/c/raft.c', include_directories: root, name_prefix: '',
    c_args: '-fPIC', link_args: ['-shared', wrapped_syncs], build_by_default: false)
endif
