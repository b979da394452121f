module tiny

go 1.22

require wavetank v0.6.0

replace wavetank => ../../../root/sim/engines/sdk/go
