module solo

go 1.22

require wavetank v0.3.0

replace wavetank => ../../../root/sim/engines/sdk/go
