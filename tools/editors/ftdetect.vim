autocmd BufNewFile,BufRead *.scenario setlocal filetype=wavetank
