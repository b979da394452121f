module lab

go 1.22

require engine v0.0.0

replace engine => ./kit
