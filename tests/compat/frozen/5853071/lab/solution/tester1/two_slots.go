// Package tester stores two byte strings.
package tester

type Persister struct{ slots [][]byte }

func MakePersister() *Persister { return &Persister{make([][]byte, 2)} }

func (p *Persister) Save(slots ...[]byte)  { p.slots = slots }
func (p *Persister) ReadRaftState() []byte { return p.slots[0] }
func (p *Persister) ReadSnapshot() []byte  { return p.slots[1] }
