module engine

go 1.22

require wavetank v0.5.0

replace wavetank => ./wavetank
