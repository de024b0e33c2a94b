groups:
  - name: minidote
    rules:
      - alert: MinidoteDown
        expr: up{job="minidote"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} does not answer'
          description: 'Start it again; its log says why it stopped. Other nodes serve reads, and the writes that do not need this node.'

      - alert: MinidoteNotReady
        expr: minidote_ready == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} does not serve clients'
          description: 'It reads its data or waits for a member. /readyz and minidote status say how far it is.'

      - alert: MinidoteShardUnreachable
        expr: minidote_shard_up == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Shard {{ $labels.shard }} does not serve {{ $labels.instance }}'
          description: 'Its keys may be unavailable. minidote status names the cause. Start its nodes, or check its load balancer.'

      - alert: MinidoteWritesHeld
        expr: minidote_move_state{state="held"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: 'An unfinished switch holds the writes at {{ $labels.instance }}'
          description: 'Repeat minidote import --switch, or end the move with minidote import --abandon.'

      - alert: MinidoteWritesRefused
        expr: minidote_redis_writes_refused == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} answers writes with READONLY'
          description: 'This follows minidote export --switch. Stop the node, or send it MINIDOTE.WRITES ON.'

      - alert: MinidoteContradicted
        expr: minidote_contradicted == 1
        labels: {severity: critical}
        annotations:
          summary: 'The majority contradicts the data of {{ $labels.instance }}'
          description: 'It is not ready, and no member copies its data. Run minidote rebuild there.'

      - alert: MinidoteDataDiffers
        expr: minidote_comparison_differing_keys > 0
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} reports keys that differ between members'
          description: 'minidote verify names the keys and the members.'

      - alert: MinidoteNotCompared
        expr: changes(minidote_comparison_timestamp_seconds[1d]) == 0 and minidote_members > 1 and minidote_uptime_seconds > 86400 unless minidote_is_edge == 1 unless minidote_hubs == 1
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has seen no comparison of the data for a day'
          description: 'Run minidote verify: it compares now, or names the obstacle.'

      - alert: MinidoteTooFewCopies
        expr: minidote_copies_reachable == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} refuses all writes'
          description: 'It reaches too few nodes for write.copies or write.sites. minidote status names the setting. Start the nodes, or repair the network.'

      - alert: MinidoteCopiesLate
        expr: increase(minidote_copies_timeouts_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'Writes at {{ $labels.instance }} keep missing write.timeout'
          description: 'Their clients get no result. The link to another node, or the disk there, is too slow.'

      # A primary has a member that some node names as its primary, too.
      - alert: MinidoteGroupSplit
        expr: minidote_near_member_up and on (job, instance) minidote_near_is_primary == 1 and on (cluster_id, member) label_replace(minidote_near_primary, "member", "$1", "primary", "(.+)")
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The near group of {{ $labels.instance }} has split: {{ $labels.member }} is a primary, too'
          description: 'Both run Redis commands, so locks, ids and jobs may be given out twice. Repair the network between them; their writes then merge.'

      - alert: MinidoteSiteHasSeveralGroups
        expr: minidote_near_distant_at_site > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Hubs at the site of {{ $labels.instance }} are not near it'
          description: 'Their clients do not act on one Redis. Raise peer.near, or correct node.site. minidote status names the hubs.'

      - alert: MinidoteRepliesWithoutCopy
        expr: increase(minidote_near_uncopied_replies_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} keeps answering writes without a second copy'
          description: 'No follower confirms them in time, so a lost disk would lose writes. Look at the disks of the followers, and at their links.'

      - alert: MinidoteStrongNoQuorum
        expr: minidote_strong_quorum == 0 and minidote_strong_patterns > 0 unless minidote_is_edge == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} refuses strong writes'
          description: 'It reaches no majority of the voters. Start them, or repair the network. If they are lost: minidote strong restart.'

      - alert: MinidoteStrongVoterMissing
        expr: minidote_strong_voters_reachable < minidote_strong_voters unless minidote_is_edge == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} does not reach all voters'
          description: 'A further failure can stop strong writes. Start the voter, or remove it by minidote forget.'

      - alert: MinidoteStrongPatternWaits
        expr: minidote_strong_patterns_waiting > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'A pattern of strong keys is not in force at {{ $labels.instance }}'
          description: 'Every member has to confirm it. minidote strong list names the missing ones.'

      - alert: MinidoteDiskFull
        expr: minidote_disk_full == 1
        labels: {severity: critical}
        annotations:
          summary: 'The disk of {{ $labels.instance }} is full: updates are refused'
          description: 'Remove data, which still works, or give the disk more room.'

      - alert: MinidoteDiskNearlyFull
        expr: minidote_disk_free_bytes / minidote_disk_size_bytes < 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The disk of {{ $labels.instance }} has {{ $value | humanizePercentage }} free'
          description: 'On a full disk updates are refused. Remove data, or give the disk more room.'

      - alert: MinidoteDataOutgrowsDisk
        expr: minidote_snapshot_newest_bytes / minidote_snapshot_max_bytes > 0.75
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The snapshot of {{ $labels.instance }} takes {{ $value | humanizePercentage }} of its room'
          description: 'Updates are refused when the next snapshot would not fit, even with free space. Give the disk more room.'

      - alert: MinidoteCertificateExpiresSoon
        expr: (minidote_certificate_expiry_timestamp_seconds - time() > 0) < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.setting }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}'
          description: 'New connections fail once it has expired. Replace the file, for example by minidote-certificates --renew.'

      - alert: MinidoteCertificateExpired
        expr: minidote_certificate_expiry_timestamp_seconds <= time()
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.setting }} of {{ $labels.instance }} has expired'
          description: 'New connections fail once it has expired. Replace the file, for example by minidote-certificates --renew.'

      - alert: MinidoteMemoryNearlyFull
        expr: minidote_memory_bytes{kind="data"} / ignoring(kind) minidote_memory_max_bytes > 0.85 unless minidote_memory_evicts == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The data of {{ $labels.instance }} takes {{ $value | humanizePercentage }} of memory.max'
          description: 'Beyond it updates are refused. Remove data, or give the node more memory.'

      - alert: MinidoteEdgesHoldMemory
        expr: >
          count without (edge) (minidote_edge_held_back_updates > 0 unless minidote_edge_contact_seconds < 3600)
          and minidote_memory_bytes{kind="data"} / ignoring(kind) minidote_memory_max_bytes > 0.7
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} is filling up, and keeps removed data for offline edges: {{ $value }}'
          description: 'Removed data that an edge knows stays in memory until it returns. minidote status names the edges. Bring them online, forget them, or add memory.'

      - alert: MinidoteEdgeSilent
        expr: min by (job, edge) (minidote_edge_contact_seconds) > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'No hub has heard the edge {{ $labels.edge }} for {{ $value | humanizeDuration }}'
          description: 'Its writes since then are only on its own disk. Check its power and its line. minidote status at the edge names the obstacle.'

      - alert: MinidoteEdgeLongAbsent
        expr: >
          max by (job, edge) (minidote_edge_held_back_updates)
          and min by (job, edge) (minidote_edge_contact_seconds) > 7 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The edge {{ $labels.edge }} has been away for over a week, and each node keeps the metadata of {{ $value | humanize }} updates for it'
          description: 'Upgrades and removals of hubs wait for it, too. If it will not return, run minidote forget {{ $labels.edge }} at a hub.'

      - alert: MinidoteEdgeCertificateEnds
        expr: max by (job, edge) (minidote_edge_certificate_expiry_timestamp_seconds) < time() + 30 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'A certificate of the edge {{ $labels.edge }} ends at {{ $value | humanizeTimestamp }}'
          description: 'It cannot connect after that. Run minidote-certificates --renew, and copy node.pem and ca.pem to the edge.'

      - alert: MinidoteEdgeDiskNearlyFull
        expr: max by (job, edge) (minidote_edge_disk_free_bytes / minidote_edge_disk_size_bytes) < 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The disk of the edge {{ $labels.edge }} has {{ $value | humanizePercentage }} free'
          description: 'On a full disk it refuses writes. Give the disk more room.'

      - alert: MinidoteEvictionPoliciesDiffer
        expr: minidote_differing_eviction_policies > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} and another member differ in maxmemory-policy'
          description: 'An eviction removes its keys at all nodes. minidote status names the members; give all the same policy.'

      - alert: MinidoteNoMemoryForPeers
        expr: minidote_memory_holds_back_peers == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} has no memory for the updates of its peers'
          description: 'It falls behind. Remove data there, raise memory.max, or set maxmemory-policy.'

      - alert: MinidoteMemberUnreachable
        expr: minidote_link_up == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} and {{ $labels.member }} cannot reach each other'
          description: 'Look at the network; if the member is gone for good, forget it. Writes that need this member fail: see write.copies, write.sites and strong keys.'

      - alert: MinidoteMemberBehind
        expr: minidote_member_lag_seconds > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.member }} lacks updates of the last {{ $value | humanizeDuration }}'
          description: 'Its disk, its processor or the network is too slow, or it cannot be reached.'

      - alert: MinidoteLinkTooSlow
        expr: minidote_link_backlog_bytes > 1e6 and deriv(minidote_link_backlog_bytes[3m]) > 0 and minidote_link_up == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The backlog of {{ $labels.instance }} for {{ $labels.member }} keeps growing'
          description: 'Clients write more than the link carries. Write less, raise the bandwidth, or check peer.max-rate and peer.compression.'

      - alert: MinidotePruningBlocked
        expr: minidote_log_held_back_bytes > 1e9
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.member }} keeps {{ $value | humanize1024 }}B of the log of {{ $labels.instance }}'
          description: 'It has not confirmed those updates. Start it, or forget it. log.retention.* limits this.'

      - alert: MinidoteClockAhead
        expr: minidote_member_clock_ahead_seconds > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The clock of {{ $labels.member }} is {{ $value | humanizeDuration }} ahead'
          description: 'Its writes win over later ones. Set the clocks of the machines by NTP.'

      - alert: MinidoteClockBehind
        expr: -minidote_member_clock_ahead_seconds > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The clock of {{ $labels.member }} is {{ $value | humanizeDuration }} behind'
          description: 'Its writes can lose against earlier ones. Set the clocks of the machines by NTP.'

      - alert: MinidoteRefusals
        expr: rate(minidote_refusals_total[5m]) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} refuses requests: {{ $labels.limit }} is reached'
          description: '{{ $value | humanize }} requests a second. Ask less of it, or raise the limit.'

      - alert: MinidoteUpdatesSlow
        expr: histogram_quantile(0.99, rate(minidote_update_duration_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'One update in a hundred takes {{ $value | humanizeDuration }} at {{ $labels.instance }}'
          description: 'Compare minidote_log_sync_duration_seconds: if syncs are as slow, it is the disk.'

      - alert: MinidoteOriginHeld
        expr: minidote_held_origins > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} cannot apply an update of a peer'
          description: 'Later updates of its origin wait. minidote status names the origin and the way out.'

      - alert: MinidoteTwoHistories
        expr: minidote_forked_origins > 0
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} and a peer have different updates under one name'
          description: 'minidote status names the origin and the way out. After a restored or copied disk, rebuild one side and expel no member.'

      - alert: MinidoteClaimDisputed
        expr: minidote_disputed_claims > 0
        labels: {severity: warning}
        annotations:
          summary: 'A member told {{ $labels.instance }} to drop its data, and others contradict it'
          description: 'minidote status names the member. If all links work and this repeats, expel it.'

      - alert: MinidoteFailoverWaitsExpire
        expr: increase(minidote_failover_waits_expired_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'Clients that move to {{ $labels.instance }} may read older data'
          description: 'A member lags, or comes and goes. minidote status names it.'

      - alert: MinidoteDamagedMessages
        expr: increase(minidote_troubles_total{kind=~".*malformed"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} receives malformed messages'
          description: 'They are not applied. Look at the network, and at the memory of the machines.'
