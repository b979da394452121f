module overlay_vet

go 1.27

require wavetank v0.0.0

replace wavetank => ../../../sim/engines/sdk/go
