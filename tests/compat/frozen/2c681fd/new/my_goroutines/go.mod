module engine

go 1.22

require wavetank v0.4.0

replace wavetank => ./wavetank
