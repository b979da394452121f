package raft

// Persister stores two byte strings.
type Persister struct{ state, snapshot []byte }

func MakePersister() *Persister { return &Persister{} }

func (p *Persister) Save(state, snapshot []byte) { p.state, p.snapshot = state, snapshot }
func (p *Persister) ReadRaftState() []byte       { return p.state }
func (p *Persister) ReadSnapshot() []byte        { return p.snapshot }
