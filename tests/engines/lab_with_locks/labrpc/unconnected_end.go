// Package labrpc has the one signature that a solution needs, and no network.
package labrpc

type ClientEnd struct{}

func (*ClientEnd) Call(string, interface{}, interface{}) bool { return false }
