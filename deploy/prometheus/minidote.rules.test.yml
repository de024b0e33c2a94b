# promtool test rules minidote.rules.test.yml
rule_files:
  - minidote.rules.yml

evaluation_interval: 1m

tests:
  - interval: 1m
    input_series:
      - series: 'minidote_differing_eviction_policies{job="minidote", instance="a"}'
        values: '0 1 1 1'
      - series: 'minidote_differing_eviction_policies{job="minidote", instance="b"}'
        values: '0 0 0 0'
    alert_rule_test:
      - eval_time: 3m
        alertname: MinidoteEvictionPoliciesDiffer
        exp_alerts:
          - exp_labels: {severity: warning, job: minidote, instance: a}
            exp_annotations:
              summary: 'a and another member differ in maxmemory-policy'
              description: 'An eviction removes its keys at all nodes. minidote status names the members; give all the same policy.'

  - interval: 1m
    input_series:
      - series: 'minidote_member_lag_seconds{job="minidote", instance="a", member="c"}'
        values: '0 0 61 121 181 241 301 361 421 481'
      - series: 'minidote_link_up{job="minidote", instance="a", member="c"}'
        values: '1 1 0 0 0 0 0 0 0 0'
      - series: 'minidote_link_up{job="minidote", instance="a", member="b"}'
        values: '1x9'
      - series: 'minidote_memory_bytes{job="minidote", instance="a", kind="data"}'
        values: '90x20'
      - series: 'minidote_memory_max_bytes{job="minidote", instance="a"}'
        values: '100x20'
      - series: 'minidote_memory_bytes{job="minidote", instance="cache", kind="data"}'
        values: '100x20'
      - series: 'minidote_memory_max_bytes{job="minidote", instance="cache"}'
        values: '100x20'
      - series: 'minidote_memory_evicts{job="minidote", instance="cache"}'
        values: '1x20'
      - series: 'minidote_memory_holds_back_peers{job="minidote", instance="a"}'
        values: '1x20'
    alert_rule_test:
      - eval_time: 2m
        alertname: MinidoteNoMemoryForPeers
        exp_alerts:
          - exp_labels: {severity: critical, job: minidote, instance: a}
            exp_annotations:
              summary: 'a has no memory for the updates of its peers'
              description: 'It falls behind. Remove data there, raise memory.max, or set maxmemory-policy.'
      - eval_time: 3m
        alertname: MinidoteMemberUnreachable
        exp_alerts: []
      - eval_time: 8m
        alertname: MinidoteMemberUnreachable
        exp_alerts:
          - exp_labels: {severity: warning, job: minidote, instance: a, member: c}
            exp_annotations:
              summary: 'a and c cannot reach each other'
              description: 'Look at the network; if the member is gone for good, forget it. Writes that need this member fail: see write.copies, write.sites and strong keys.'
      - eval_time: 8m
        alertname: MinidoteMemberBehind
        exp_alerts:
          - exp_labels: {severity: warning, job: minidote, instance: a, member: c}
            exp_annotations:
              summary: 'c lacks updates of the last 7m 1s'
              description: 'Its disk, its processor or the network is too slow, or it cannot be reached.'
      - eval_time: 11m
        alertname: MinidoteMemoryNearlyFull
        exp_alerts:
          - exp_labels: {severity: warning, job: minidote, instance: a}
            exp_annotations:
              summary: 'The data of a takes 90% of memory.max'
              description: 'Beyond it updates are refused. Remove data, or give the node more memory.'

  # All is well at b.
  - interval: 1m
    input_series:
      - {series: 'minidote_disk_free_bytes{instance="a"}', values: '10+0x20'}
      - {series: 'minidote_disk_free_bytes{instance="b"}', values: '50+0x20'}
      - {series: 'minidote_disk_size_bytes{instance="a"}', values: '100+0x20'}
      - {series: 'minidote_disk_size_bytes{instance="b"}', values: '100+0x20'}
      - {series: 'minidote_snapshot_newest_bytes{instance="a"}', values: '32+0x20'}
      - {series: 'minidote_snapshot_newest_bytes{instance="b"}', values: '10+0x20'}
      - {series: 'minidote_snapshot_max_bytes{instance="a"}', values: '40+0x20'}
      - {series: 'minidote_snapshot_max_bytes{instance="b"}', values: '40+0x20'}
      - {series: 'minidote_certificate_expiry_timestamp_seconds{instance="a", setting="peer.tls.ca"}', values: '87060+0x20'}
      - {series: 'minidote_certificate_expiry_timestamp_seconds{instance="b", setting="peer.tls.ca"}', values: '9000000+0x20'}
      - {series: 'minidote_certificate_expiry_timestamp_seconds{instance="a", setting="redis.tls.certificate"}', values: '60+0x20'}
      - {series: 'minidote_certificate_expiry_timestamp_seconds{instance="b", setting="redis.tls.certificate"}', values: '9000000+0x20'}
      - {series: 'minidote_member_clock_ahead_seconds{instance="a", member="c"}', values: '-30+0x20'}
      - {series: 'minidote_member_clock_ahead_seconds{instance="b", member="c"}', values: '-0.2+0x20'}
    alert_rule_test:
      - eval_time: 11m
        alertname: MinidoteDiskNearlyFull
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: 'The disk of a has 10% free'
              description: 'On a full disk updates are refused. Remove data, or give the disk more room.'
      - eval_time: 11m
        alertname: MinidoteDataOutgrowsDisk
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: 'The snapshot of a takes 80% of its room'
              description: 'Updates are refused when the next snapshot would not fit, even with free space. Give the disk more room.'
      - eval_time: 11m
        alertname: MinidoteCertificateExpiresSoon
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, setting: peer.tls.ca}
            exp_annotations:
              summary: 'peer.tls.ca of a expires in 1d 0h 0m 0s'
              description: 'New connections fail once it has expired. Replace the file, for example by minidote-certificates --renew.'
      - eval_time: 11m
        alertname: MinidoteCertificateExpired
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, setting: redis.tls.certificate}
            exp_annotations:
              summary: 'redis.tls.certificate of a has expired'
              description: 'New connections fail once it has expired. Replace the file, for example by minidote-certificates --renew.'
      - eval_time: 11m
        alertname: MinidoteClockBehind
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, member: c}
            exp_annotations:
              summary: 'The clock of c is 30s behind'
              description: 'Its writes can lose against earlier ones. Set the clocks of the machines by NTP.'

  - interval: 1m
    input_series:
      - {series: 'minidote_contradicted{instance="a"}', values: '1x5'}
      - {series: 'minidote_comparison_differing_keys{instance="a"}', values: '2x5'}
      - {series: 'minidote_comparison_timestamp_seconds{instance="a"}', values: '0x5'}
      - {series: 'minidote_members{instance="a"}', values: '3x5'}
      - {series: 'minidote_uptime_seconds{instance="a"}', values: '90000x5'}
    alert_rule_test:
      - eval_time: 2m
        alertname: MinidoteContradicted
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: 'The majority contradicts the data of a'
              description: 'It is not ready, and no member copies its data. Run minidote rebuild there.'
      - eval_time: 2m
        alertname: MinidoteDataDiffers
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: 'a reports keys that differ between members'
              description: 'minidote verify names the keys and the members.'
      - eval_time: 2m
        alertname: MinidoteNotCompared
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: 'a has seen no comparison of the data for a day'
              description: 'Run minidote verify: it compares now, or names the obstacle.'

  - interval: 1m
    input_series:
      - {series: 'minidote_strong_patterns{instance="a"}', values: '1x10'}
      - {series: 'minidote_strong_patterns_waiting{instance="a"}', values: '1x10'}
      - {series: 'minidote_strong_quorum{instance="a"}', values: '0x10'}
      - {series: 'minidote_strong_voters{instance="a"}', values: '3x10'}
      - {series: 'minidote_strong_voters_reachable{instance="a"}', values: '1x10'}
      - {series: 'minidote_strong_patterns{instance="b"}', values: '0x10'}
      - {series: 'minidote_strong_patterns_waiting{instance="b"}', values: '0x10'}
      - {series: 'minidote_strong_quorum{instance="b"}', values: '0x10'}
      - {series: 'minidote_strong_voters{instance="b"}', values: '0x10'}
      - {series: 'minidote_strong_voters_reachable{instance="b"}', values: '0x10'}
    alert_rule_test:
      - eval_time: 6m
        alertname: MinidoteStrongNoQuorum
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: 'a refuses strong writes'
              description: 'It reaches no majority of the voters. Start them, or repair the network. If they are lost: minidote strong restart.'
      - eval_time: 6m
        alertname: MinidoteStrongVoterMissing
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: 'a does not reach all voters'
              description: 'A further failure can stop strong writes. Start the voter, or remove it by minidote forget.'
      - eval_time: 6m
        alertname: MinidoteStrongPatternWaits
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: 'A pattern of strong keys is not in force at a'
              description: 'Every member has to confirm it. minidote strong list names the missing ones.'

  - interval: 1m
    input_series:
      - {series: 'minidote_held_origins{instance="a"}', values: '1+0x5'}
      - {series: 'minidote_held_origins{instance="b"}', values: '0+0x5'}
      - {series: 'minidote_forked_origins{instance="a"}', values: '1+0x5'}
      - {series: 'minidote_forked_origins{instance="b"}', values: '0+0x5'}
      - {series: 'minidote_disputed_claims{instance="a"}', values: '1+0x5'}
      - {series: 'minidote_disputed_claims{instance="b"}', values: '0+0x5'}
    alert_rule_test:
      - eval_time: 2m
        alertname: MinidoteOriginHeld
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: 'a cannot apply an update of a peer'
              description: 'Later updates of its origin wait. minidote status names the origin and the way out.'
      - eval_time: 2m
        alertname: MinidoteTwoHistories
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: 'a and a peer have different updates under one name'
              description: 'minidote status names the origin and the way out. After a restored or copied disk, rebuild one side and expel no member.'
      - eval_time: 2m
        alertname: MinidoteClaimDisputed
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: 'A member told a to drop its data, and others contradict it'
              description: 'minidote status names the member. If all links work and this repeats, expel it.'

  - interval: 1m
    input_series:
      - series: 'minidote_shard_up{job="minidote", instance="a", shard="s2"}'
        values: '1 0x9'
      - series: 'minidote_shard_up{job="minidote", instance="a", shard="s3"}'
        values: '1x10'
      - series: 'minidote_redis_writes_refused{job="minidote", instance="a"}'
        values: '1x10'
    alert_rule_test:
      - eval_time: 3m
        alertname: MinidoteShardUnreachable
        exp_alerts:
          - exp_labels: {severity: critical, job: minidote, instance: a, shard: s2}
            exp_annotations:
              summary: 'Shard s2 does not serve a'
              description: 'Its keys may be unavailable. minidote status names the cause. Start its nodes, or check its load balancer.'
      - eval_time: 6m
        alertname: MinidoteWritesRefused
        exp_alerts:
          - exp_labels: {severity: warning, job: minidote, instance: a}
            exp_annotations:
              summary: 'a answers writes with READONLY'
              description: 'This follows minidote export --switch. Stop the node, or send it MINIDOTE.WRITES ON.'

  # The switch of a was interrupted, and that of b has ended.
  - interval: 1m
    input_series:
      - {series: 'minidote_move_state{instance="a", state="held"}', values: '0 1x5'}
      - {series: 'minidote_move_state{instance="b", state="held"}', values: '0 1 0x4'}
      - {series: 'minidote_move_state{instance="b", state="moved"}', values: '0 0 1x4'}
    alert_rule_test:
      - eval_time: 2m
        alertname: MinidoteWritesHeld
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, state: held}
            exp_annotations:
              summary: 'An unfinished switch holds the writes at a'
              description: 'Repeat minidote import --switch, or end the move with minidote import --abandon.'

  # The backlog for b grows, that for c shrinks, and d is down.
  - interval: 1m
    input_series:
      - {series: 'minidote_link_backlog_bytes{instance="a", member="b"}', values: '0+2000000x10'}
      - {series: 'minidote_link_backlog_bytes{instance="a", member="c"}', values: '90000000-2000000x10'}
      - {series: 'minidote_link_backlog_bytes{instance="a", member="d"}', values: '0+2000000x10'}
      - {series: 'minidote_link_up{instance="a", member="b"}', values: '1x10'}
      - {series: 'minidote_link_up{instance="a", member="c"}', values: '1x10'}
      - {series: 'minidote_link_up{instance="a", member="d"}', values: '0x10'}
    alert_rule_test:
      - eval_time: 4m
        alertname: MinidoteLinkTooSlow
        exp_alerts: []
      - eval_time: 8m
        alertname: MinidoteLinkTooSlow
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, member: b}
            exp_annotations:
              summary: 'The backlog of a for b keeps growing'
              description: 'Clients write more than the link carries. Write less, raise the bandwidth, or check peer.max-rate and peer.compression.'

  # a is cut off, b misses its copies for one scrape, and c keeps getting them late.
  - interval: 15s
    input_series:
      - {series: 'minidote_copies_reachable{instance="a"}', values: '1 0x60'}
      - {series: 'minidote_copies_reachable{instance="b"}', values: '1x7 0 1x52'}
      - {series: 'minidote_copies_timeouts_total{instance="b"}', values: '0x7 3x53'}
      - {series: 'minidote_copies_timeouts_total{instance="c"}', values: '0+1x61'}
    alert_rule_test:
      - eval_time: 2m
        alertname: MinidoteTooFewCopies
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: 'a refuses all writes'
              description: 'It reaches too few nodes for write.copies or write.sites. minidote status names the setting. Start the nodes, or repair the network.'
      - eval_time: 13m
        alertname: MinidoteCopiesLate
        exp_alerts:
          - exp_labels: {severity: warning, instance: c}
            exp_annotations:
              summary: 'Writes at c keep missing write.timeout'
              description: 'Their clients get no result. The link to another node, or the disk there, is too slow.'

  # shop1 is gone. shop2 is online at b, which a can't see. The certificate of shop1 ends in a day.
  - interval: 1m
    input_series:
      - {series: 'minidote_edge_contact_seconds{job="m", instance="a", edge="shop1"}', values: '691200x20'}
      - {series: 'minidote_edge_contact_seconds{job="m", instance="b", edge="shop1"}', values: '691200x20'}
      - {series: 'minidote_edge_held_back_updates{job="m", instance="a", edge="shop1"}', values: '2000000x20'}
      - {series: 'minidote_edge_contact_seconds{job="m", instance="a", edge="shop2"}', values: '691200x20'}
      - {series: 'minidote_edge_held_back_updates{job="m", instance="a", edge="shop2"}', values: '5x20'}
      - {series: 'minidote_edge_contact_seconds{job="m", instance="b", edge="shop2"}', values: '1x20'}
      - {series: 'minidote_edge_certificate_expiry_timestamp_seconds{job="m", instance="a", edge="shop1"}', values: '86400x20'}
      - {series: 'minidote_edge_certificate_expiry_timestamp_seconds{job="m", instance="b", edge="shop2"}', values: '8640000x20'}
      - {series: 'minidote_edge_disk_free_bytes{job="m", instance="a", edge="shop1"}', values: '50x20'}
      - {series: 'minidote_edge_disk_size_bytes{job="m", instance="a", edge="shop1"}', values: '100x20'}
      - {series: 'minidote_edge_disk_free_bytes{job="m", instance="b", edge="shop2"}', values: '10x20'}
      - {series: 'minidote_edge_disk_size_bytes{job="m", instance="b", edge="shop2"}', values: '100x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: MinidoteEdgeSilent
        exp_alerts:
          - exp_labels: {severity: warning, job: m, edge: shop1}
            exp_annotations:
              summary: 'No hub has heard the edge shop1 for 8d 0h 0m 0s'
              description: 'Its writes since then are only on its own disk. Check its power and its line. minidote status at the edge names the obstacle.'
      - eval_time: 15m
        alertname: MinidoteEdgeLongAbsent
        exp_alerts:
          - exp_labels: {severity: warning, job: m, edge: shop1}
            exp_annotations:
              summary: 'The edge shop1 has been away for over a week, and each node keeps the metadata of 2M updates for it'
              description: 'Upgrades and removals of hubs wait for it, too. If it will not return, run minidote forget shop1 at a hub.'
      - eval_time: 15m
        alertname: MinidoteEdgeCertificateEnds
        exp_alerts:
          - exp_labels: {severity: warning, job: m, edge: shop1}
            exp_annotations:
              summary: 'A certificate of the edge shop1 ends at 1970-01-02 00:00:00 +0000 UTC'
              description: 'It cannot connect after that. Run minidote-certificates --renew, and copy node.pem and ca.pem to the edge.'
      - eval_time: 15m
        alertname: MinidoteEdgeDiskNearlyFull
        exp_alerts:
          - exp_labels: {severity: warning, job: m, edge: shop2}
            exp_annotations:
              summary: 'The disk of the edge shop2 has 10% free'
              description: 'On a full disk it refuses writes. Give the disk more room.'

  # In cluster 1, c is cut off from the primary a and its follower b. In cluster 2, the primary is b, and c has lost its power.
  - interval: 1m
    input_series:
      - {series: 'minidote_near_is_primary{instance="a1"}', values: '1x15'}
      - {series: 'minidote_near_primary{instance="a1", cluster_id="1", primary="a"}', values: '1x15'}
      - {series: 'minidote_near_member_up{instance="a1", cluster_id="1", member="b"}', values: '1x15'}
      - {series: 'minidote_near_member_up{instance="a1", cluster_id="1", member="c"}', values: '0x15'}
      - {series: 'minidote_near_is_primary{instance="b1"}', values: '0x15'}
      - {series: 'minidote_near_primary{instance="b1", cluster_id="1", primary="a"}', values: '1x15'}
      - {series: 'minidote_near_member_up{instance="b1", cluster_id="1", member="a"}', values: '1x15'}
      - {series: 'minidote_near_primary{instance="c1", cluster_id="1", primary="c"}', values: '1x15'}
      - {series: 'minidote_near_is_primary{instance="b2"}', values: '1x15'}
      - {series: 'minidote_near_primary{instance="b2", cluster_id="2", primary="b"}', values: '1x15'}
      - {series: 'minidote_near_member_up{instance="b2", cluster_id="2", member="c"}', values: '0x15'}
      - {series: 'minidote_near_distant_at_site{instance="a1"}', values: '0x15'}
      - {series: 'minidote_near_distant_at_site{instance="b2"}', values: '1x15'}
      - {series: 'minidote_near_uncopied_replies_total{instance="a1"}', values: '0 3x14'}
      - {series: 'minidote_near_uncopied_replies_total{instance="b2"}', values: '0+1x15'}
    alert_rule_test:
      - eval_time: 2m
        alertname: MinidoteGroupSplit
        exp_alerts:
          - exp_labels: {severity: critical, instance: a1, cluster_id: '1', member: c}
            exp_annotations:
              summary: 'The near group of a1 has split: c is a primary, too'
              description: 'Both run Redis commands, so locks, ids and jobs may be given out twice. Repair the network between them; their writes then merge.'
      - eval_time: 6m
        alertname: MinidoteSiteHasSeveralGroups
        exp_alerts:
          - exp_labels: {severity: warning, instance: b2}
            exp_annotations:
              summary: 'Hubs at the site of b2 are not near it'
              description: 'Their clients do not act on one Redis. Raise peer.near, or correct node.site. minidote status names the hubs.'
      - eval_time: 13m
        alertname: MinidoteRepliesWithoutCopy
        exp_alerts:
          - exp_labels: {severity: warning, instance: b2}
            exp_annotations:
              summary: 'b2 keeps answering writes without a second copy'
              description: 'No follower confirms them in time, so a lost disk would lose writes. Look at the disks of the followers, and at their links.'

  # The hub a is filling up, b has room, shop2 has only just gone, and the edge shop3 is offline itself.
  - interval: 1m
    input_series:
      - series: 'minidote_edge_held_back_updates{job="minidote", instance="a", edge="shop1"}'
        values: '1000000x40'
      - series: 'minidote_edge_held_back_updates{job="minidote", instance="a", edge="shop2"}'
        values: '1000x40'
      - series: 'minidote_edge_contact_seconds{job="minidote", instance="a", edge="shop1"}'
        values: '7200+60x40'
      - series: 'minidote_edge_contact_seconds{job="minidote", instance="a", edge="shop2"}'
        values: '0+60x40'
      - series: 'minidote_edge_held_back_updates{job="minidote", instance="b", edge="shop1"}'
        values: '1000000x40'
      - series: 'minidote_memory_bytes{job="minidote", instance="a", kind="data"}'
        values: '750000000x40'
      - series: 'minidote_memory_bytes{job="minidote", instance="b", kind="data"}'
        values: '100000000x40'
      - series: 'minidote_memory_max_bytes{job="minidote", instance="a"}'
        values: '1000000000x40'
      - series: 'minidote_memory_max_bytes{job="minidote", instance="b"}'
        values: '1000000000x40'
      - series: 'minidote_is_edge{job="minidote", instance="shop3"}'
        values: '1x40'
      - series: 'minidote_strong_quorum{job="minidote", instance="shop3"}'
        values: '0x40'
      - series: 'minidote_strong_patterns{job="minidote", instance="shop3"}'
        values: '1x40'
      - series: 'minidote_comparison_timestamp_seconds{job="minidote", instance="shop3"}'
        values: '0x40'
      - series: 'minidote_members{job="minidote", instance="shop3"}'
        values: '5x40'
      - series: 'minidote_uptime_seconds{job="minidote", instance="shop3"}'
        values: '90000x40'
    alert_rule_test:
      - eval_time: 35m
        alertname: MinidoteEdgesHoldMemory
        exp_alerts:
          - exp_labels: {severity: warning, job: minidote, instance: a}
            exp_annotations:
              summary: 'a is filling up, and keeps removed data for offline edges: 1'
              description: 'Removed data that an edge knows stays in memory until it returns. minidote status names the edges. Bring them online, forget them, or add memory.'
      - eval_time: 35m
        alertname: MinidoteStrongNoQuorum
      - eval_time: 35m
        alertname: MinidoteNotCompared
