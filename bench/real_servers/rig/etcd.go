package main

import (
	"context"
	"fmt"
	"net/url"
	"strings"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver"
)

type etcd struct{ *etcdserver.EtcdServer }

// startEtcd keeps its data below the working folder.
func startEtcd(self int, hosts []string) server {
	var members []string
	for _, host := range hosts {
		members = append(members, fmt.Sprintf("%s=http://%s%s", host, host, peerPort))
	}
	config := embed.NewConfig()
	config.Name, config.Dir, config.InitialCluster = hosts[self], hosts[self], strings.Join(members, ",")
	config.LogLevel = "fatal"
	config.ListenPeerUrls = []url.URL{{Scheme: "http", Host: hosts[self] + peerPort}}
	config.ListenClientUrls = []url.URL{{Scheme: "http", Host: hosts[self] + ":2379"}}
	config.AdvertisePeerUrls, config.AdvertiseClientUrls = config.ListenPeerUrls, config.ListenClientUrls
	return etcd{must(embed.StartEtcd(config)).Server}
}

func (e etcd) leads() bool { return e.Leader() == e.MemberID() }

func (e etcd) write() error {
	_, err := e.Put(context.Background(), &etcdserverpb.PutRequest{Key: []byte("k"), Value: []byte("v")})
	return err
}

func (e etcd) status() (term, commit, applied uint64) {
	return e.Term(), e.CommittedIndex(), e.AppliedIndex()
}
