" Settings for Wavetank scenarios. `:make` checks the file, and K explains a word.
if exists('b:did_ftplugin')
  finish
endif
let b:did_ftplugin = 1
setlocal comments=:# commentstring=#\ %s keywordprg=wavetank\ help
let &l:makeprg = 'wavetank check %:S'
let &l:errorformat = '%E%f:%l:%v: error: %m,%W%f:%l:%v: warning: %m,%C %#= %m,%C %.%#,%-G%.%#'
let b:undo_ftplugin = 'setlocal comments< commentstring< keywordprg< makeprg< errorformat<'
