module teller

go 1.22

require wavetank v0.5.0

replace wavetank => ../../../root/sim/engines/sdk/go
