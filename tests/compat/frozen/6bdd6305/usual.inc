define usual
  cluster 3
  option heartbeat 20ms
end
