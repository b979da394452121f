module wavetank

go 1.22
