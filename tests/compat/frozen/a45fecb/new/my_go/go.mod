module engine

go 1.22

require wavetank v0.3.0

replace wavetank => ./wavetank
